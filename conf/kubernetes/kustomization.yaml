# A three-node Nexus cluster with TLS. docs/operations/kubernetes.md describes how to deploy it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml
# Uncomment what you need: RADIUS over UDP, and scheduled backups.
components:
#  - radius
#  - backup
images:
  # Set newName and newTag to the image that you built from the Containerfile.
  - name: nexus
    newName: nexus
    newTag: 0.6.0
