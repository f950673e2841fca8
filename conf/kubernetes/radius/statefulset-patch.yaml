apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: nexus
spec:
  template:
    spec:
      containers:
        - name: nexus
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            # The endpoint refuses a wildcard address. For IPv6 pods, write "[$(POD_IP)]:1812" and "[$(POD_IP)]:1813".
            - name: NEXUS_RADIUS_AUTH_ADDR
              value: $(POD_IP):1812
            - name: NEXUS_RADIUS_ACCT_ADDR
              value: $(POD_IP):1813
            - name: NEXUS_RADIUS_CLIENTS_FILE
              value: /etc/nexus/radius.yaml
          ports:
            - {name: radius-auth, containerPort: 1812, protocol: UDP}
            - {name: radius-acct, containerPort: 1813, protocol: UDP}
