# Gives each pod its DNS name. A pod becomes ready only after it has reached its peers, so the names must exist before.
# Blank pods also ask every address of this service, so that they never bootstrap a second cluster beside survivors.
apiVersion: v1
kind: Service
metadata:
  name: nexus
  labels:
    app: nexus
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: nexus
  ports:
    - {name: grpc, port: 9000, targetPort: grpc}
    - {name: http, port: 9001, targetPort: http}
    - {name: peer, port: 9002, targetPort: peer}
    - {name: raft, port: 9003, targetPort: raft}
---
# Sends clients to the ready pods. A pod that loses its quorum stays ready and keeps serving lookups.
apiVersion: v1
kind: Service
metadata:
  name: nexus-client
  labels:
    app: nexus
spec:
  selector:
    app: nexus
  ports:
    - {name: grpc, port: 9000, targetPort: grpc}
    - {name: http, port: 9001, targetPort: http}
