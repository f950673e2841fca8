# Turns on the RADIUS endpoint. The secret needs radius.yaml and radius.secret, which `nexus init --radius-clients` writes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - service.yaml
  - pod-services.yaml
  - network-policy.yaml
patches:
  - path: statefulset-patch.yaml
