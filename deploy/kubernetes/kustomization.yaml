# Include this in your own kustomization, and set `images` there to the location of the image.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - quorate.yaml
