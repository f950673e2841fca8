# One service per pod; list all three on each BNG. A pod that is cut off stays ready, and connection tracking keeps a UDP
# flow on its pod, so a BNG needs another address to try. The services ignore readiness: a pod that has restarted without
# a quorum is not ready, but still forwards accounting and acknowledges Interim-Updates.
apiVersion: v1
kind: Service
metadata:
  name: nexus-radius-0
  labels:
    app: nexus
spec:
  type: LoadBalancer
  # Keeps the source address, by which Nexus recognizes a BNG. The load balancer must keep it too.
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    app: nexus
    statefulset.kubernetes.io/pod-name: nexus-0
  ports:
    - {name: radius-auth, port: 1812, targetPort: radius-auth, protocol: UDP}
    - {name: radius-acct, port: 1813, targetPort: radius-acct, protocol: UDP}
---
apiVersion: v1
kind: Service
metadata:
  name: nexus-radius-1
  labels:
    app: nexus
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    app: nexus
    statefulset.kubernetes.io/pod-name: nexus-1
  ports:
    - {name: radius-auth, port: 1812, targetPort: radius-auth, protocol: UDP}
    - {name: radius-acct, port: 1813, targetPort: radius-acct, protocol: UDP}
---
apiVersion: v1
kind: Service
metadata:
  name: nexus-radius-2
  labels:
    app: nexus
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    app: nexus
    statefulset.kubernetes.io/pod-name: nexus-2
  ports:
    - {name: radius-auth, port: 1812, targetPort: radius-auth, protocol: UDP}
    - {name: radius-acct, port: 1813, targetPort: radius-acct, protocol: UDP}
