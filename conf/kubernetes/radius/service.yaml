# One address for all ready pods, for a BNG that takes only one server. Other BNGs use pod-services.yaml.
apiVersion: v1
kind: Service
metadata:
  name: nexus-radius
  labels:
    app: nexus
spec:
  type: LoadBalancer
  # Keeps the source address, by which Nexus recognizes a BNG. The load balancer must keep it too.
  externalTrafficPolicy: Local
  selector:
    app: nexus
  ports:
    - {name: radius-auth, port: 1812, targetPort: radius-auth, protocol: UDP}
    - {name: radius-acct, port: 1813, targetPort: radius-acct, protocol: UDP}
