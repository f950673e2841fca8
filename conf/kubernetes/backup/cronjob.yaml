apiVersion: batch/v1
kind: CronJob
metadata:
  name: nexus-backup
  labels:
    app: nexus-backup
spec:
  schedule: "0 */6 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      # A backup that hangs would block all later ones.
      activeDeadlineSeconds: 18000
      template:
        metadata:
          # The services and the disruption budget would take a pod with "app: nexus" for a node.
          labels:
            app: nexus-backup
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: backup
              image: nexus
              args:
                - backup
                - /backups
                - --keep=8
                - --alert-after=13h
                - --timeout=60
                - --server=nexus-client:9000
                - --tls-ca=/etc/nexus/ca.crt
                - --tls-crl=/etc/nexus/crl.pem
              env:
                - name: NEXUS_API_KEY
                  valueFrom:
                    secretKeyRef: {name: nexus-backup, key: api-key}
              resources:
                requests:
                  cpu: 500m
                  memory: 1Gi
                limits:
                  memory: 1Gi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: ca, mountPath: /etc/nexus, readOnly: true}
                - {name: tmp, mountPath: /tmp}
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: nexus-backup
            # The job does not get the nodes' private key.
            - name: ca
              secret:
                secretName: nexus-tls
                items:
                  - {key: ca.crt, path: ca.crt}
                  - {key: crl.pem, path: crl.pem}
            - name: tmp
              emptyDir:
                sizeLimit: 256Mi
