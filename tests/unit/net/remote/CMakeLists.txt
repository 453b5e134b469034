mainstay_test(remote_test SOURCES sftp_test.cpp ssh_keys_test.cpp DEPENDS mainstay_remote)
