# `mainstay deploy` and config/deploy/host.sh with real nodes, and stand-ins for ssh, systemd and apt.
mainstay_system_test(system_deploy_test MODULE tests.system.deploy.deploy_test EACH_CASE LABELS system slow)
# How a node starts under systemd and in the container image.
mainstay_system_test(system_start_test MODULE tests.system.deploy.start_test EACH_CASE LABELS system)
# The same command against hosts with a real sshd, systemd and apt: backups, pairs and lost sites.
mainstay_system_test(system_deploy_pair_test MODULE tests.system.deploy.pair_test EACH_CASE TIMEOUT 900 LABELS system slow)
