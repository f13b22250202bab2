# Konductor with the controllers for Jobs and Pods: kubectl apply --server-side -k docs/examples/install
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../../manifests]
components: [../../../manifests/jobs, ../../../manifests/pods]
