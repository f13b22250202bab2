# Leaves out the policies that warn of a misspelled or misplaced label.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {group: admissionregistration.k8s.io, name: "konductor-[a-z]+-hints.*"}
  patch: |
    {$patch: delete, apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: any}}
