module example.com/garage

go 1.27.0

require konductor.io/plugin v0.0.0

replace konductor.io/plugin => ../../../plugin-api/go

tool konductor.io/plugin/cmd/build-plugin
