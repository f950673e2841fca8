# Turns on scheduled backups. The secret nexus-backup must hold an admin key under the name api-key.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - cronjob.yaml
  - volume.yaml
