# The manifests of config/kubernetes, judged by the models of others. What needs containers is in ./check --all.
mainstay_add_test(kubernetes_manifests COMMAND ${MAINSTAY_DEBIAN_PYTHON} -B -m tests.system.containers.manifests LABELS system)
mainstay_add_test(kubernetes_hook_test COMMAND ${MAINSTAY_DEBIAN_PYTHON} -B -m tests.system.containers.hook_test)
