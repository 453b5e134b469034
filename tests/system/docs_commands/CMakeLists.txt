# Runs the commands of the documents that tests/tidy/console.txt gives to it.
mainstay_system_test(docs_commands MODULE tests.system.docs_commands.docs_commands LABELS system)
# Follows the guides to installation, operations and security with TLS and tokens.
mainstay_system_test(system_docs_hosts_test MODULE tests.system.docs_commands.hosts_test LABELS system slow)
