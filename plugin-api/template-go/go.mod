module example.com/sequence

go 1.27.0

require konductor.io/plugin v0.0.0

// The package konductor-plugin-dev installs the module here. In Konductor's repository it is plugin-api/go.
replace konductor.io/plugin => /usr/share/konductor/go

tool konductor.io/plugin/cmd/build-plugin
