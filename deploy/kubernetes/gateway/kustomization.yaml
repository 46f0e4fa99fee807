# Add this to `resources` in your kustomization, beside the cluster, to serve the etcd API.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - quorate-etcd.yaml
