apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: nexus
  labels:
    app: nexus
spec:
  serviceName: nexus
  # At least three, at most nine. Run `nexus leave` for a pod before you scale it away.
  replicas: 3
  # No pod becomes ready alone, so starting them in order would deadlock.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: 15
  selector:
    matchLabels:
      app: nexus
  template:
    metadata:
      labels:
        app: nexus
    spec:
      # The service named nexus would otherwise inject NEXUS_PORT and similar variables.
      enableServiceLinks: false
      automountServiceAccountToken: false
      # Covers the preStop hook and the 35 seconds that a node may take to stop.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: nexus
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app: nexus
      containers:
        - name: nexus
          image: nexus
          args: [serve]
          env:
            - name: NEXUS_PEER_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # Only these pods bootstrap the cluster. Keep the list when you scale: later pods join through it.
            # The names must end in the headless service, through which blank pods find the pods that are not listed.
            - name: NEXUS_PEERS
              value: "nexus-0.nexus:9002,nexus-1.nexus:9002,nexus-2.nexus:9002"
            - name: NEXUS_AUTO_JOIN
              value: "true"
            # Set this to "false" once the cluster runs, and before you add pods. Blank pods then never bootstrap, even
            # while the surviving pods have no address.
            - name: NEXUS_BOOTSTRAP
              value: "true"
            - name: NEXUS_ADVERTISE_HOST
              value: $(NEXUS_PEER_ID).nexus
            - name: NEXUS_CONFIG
              value: /etc/nexus/config.yaml
            # A subdirectory, because the volume's root belongs to root and may hold lost+found.
            - name: NEXUS_DATA_DIR
              value: /var/lib/nexus/data
          ports:
            - {name: grpc, containerPort: 9000}
            - {name: http, containerPort: 9001}
            - {name: peer, containerPort: 9002}
            - {name: raft, containerPort: 9003}
          # /health fails until a new pod has joined, which may wait for other pods to be scheduled: allow 30 minutes.
          startupProbe:
            httpGet: {path: /health, port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 900
          # /health needs no quorum, so an outage of the other pods never restarts this one. It fails once the
          # pod has left the cluster.
          livenessProbe:
            httpGet: {path: /health, port: http, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # /ready holds a rolling update until the pod has caught up, and then stays true without a quorum.
          readinessProbe:
            httpGet: {path: /ready, port: http, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            # Keeps serving until the client service has stopped sending new connections.
            preStop:
              exec:
                command: [sleep, "5"]
          # No CPU limit: throttling delays heartbeats and causes elections.
          resources:
            requests:
              cpu: "2"
              memory: 4Gi
            limits:
              memory: 4Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/nexus}
            - {name: tls, mountPath: /etc/nexus, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        # Written by `nexus init --kubernetes`.
        - name: tls
          secret:
            secretName: nexus-tls
            defaultMode: 288 # 0440
        # The JVM and Netty's native transport need a writable temporary directory.
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
