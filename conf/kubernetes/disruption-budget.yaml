# A segment has three voting replicas in a cluster of any size, so it tolerates one missing pod.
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
