# Debian has no .NET SDK, so Mono's compiler checks the client and its test driver. The stage `clients` adds the SDK's analyzers.
mainstay_add_test(client_dotnet_build_test
                  COMMAND mcs -langversion:7.2 -warn:4 -warnaserror -r:System.Net.Http -out:${CMAKE_CURRENT_BINARY_DIR}/driver.exe
                          -recurse:clients/dotnet/src/*.cs tests/system/conformance/Driver.cs)
