# `helm uninstall` keeps the CRDs, and with them every Semaphore and all other objects of Konductor.
keep: true

# Labels for each CRD.
commonLabels: {}
