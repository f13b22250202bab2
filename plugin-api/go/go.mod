module konductor.io/plugin

go 1.27.0
