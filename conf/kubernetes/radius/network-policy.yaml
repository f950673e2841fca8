# Admits RADIUS only from the BNGs. A policy blocks every port that it omits, so this one also lists the TCP ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: nexus-radius
  labels:
    app: nexus
spec:
  podSelector:
    matchLabels:
      app: nexus
  policyTypes: [Ingress]
  ingress:
    - from:
        # Replace this with the networks in radius.yaml.
        - ipBlock: {cidr: 192.0.2.0/24}
      ports:
        - {port: radius-auth, protocol: UDP}
        - {port: radius-acct, protocol: UDP}
    - ports:
        - {port: grpc}
        - {port: http}
    - from:
        - podSelector:
            matchLabels:
              app: nexus
      ports:
        - {port: peer}
        - {port: raft}
