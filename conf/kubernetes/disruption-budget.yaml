# Three pods bootstrap the cluster, so a segment has three voters unless NEXUS_REPLICATION is set, and tolerates one missing pod.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: nexus
  labels:
    app: nexus
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: nexus
