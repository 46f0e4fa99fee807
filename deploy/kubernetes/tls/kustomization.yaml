# Add this to `components` in your kustomization to enable TLS with the certificate in the secret quorate-tls.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: encrypted.yaml
