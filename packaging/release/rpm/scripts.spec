# As packaging/release/deb does it. RPM counts how many versions will be installed: 0 after a removal, 2 during an upgrade.
%if "%{name}" == "konductor-operator"
%post
if [ -d /run/systemd/system ]; then systemctl --system daemon-reload >/dev/null || true; fi

%preun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then systemctl stop konductor.service >/dev/null || true; fi

%postun
# The link that `systemctl enable` made.
if [ "$1" = 0 ]; then rm -f /etc/systemd/system/multi-user.target.wants/konductor.service; fi
if [ -d /run/systemd/system ]; then
  systemctl --system daemon-reload >/dev/null || true
  # After an upgrade, when the plugins have been replaced too.
  if [ "$1" != 0 ]; then systemctl try-restart konductor.service >/dev/null || true; fi
fi
%endif
