# schemas/openapi.yaml under a validator of others. Needs no build and no cluster.
mainstay_add_test(openapi_validator COMMAND python3 -B -m tests.system.openapi.openapi_test LABELS openapi)

mainstay_system_test(system_openapi_typescript_test MODULE tests.system.openapi.typescript_test LABELS integration)
mainstay_system_test(system_openapi_csharp_test MODULE tests.system.openapi.csharp_test EACH_CASE LABELS clients TIMEOUT 900)
