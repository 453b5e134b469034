// Makes a bundled glibc use its own iconv modules. It would look for them in Debian's directory,
// which other systems lack or fill with the modules of another version.
#include <iconv.h>
#include <stdlib.h>

// glibc reads the variable only once. It is then restored, because the host's programs that this
// process starts cannot load these modules.
__attribute__((constructor)) static void find_gconv(void) {
  const char* before = getenv("GCONV_PATH");
  setenv("GCONV_PATH", GCONV_DIRECTORY, 1);
  const iconv_t first = iconv_open("UTF-8", "ASCII");
  if (first != (iconv_t)-1) iconv_close(first);
  if (before != NULL)
    setenv("GCONV_PATH", before, 1);
  else
    unsetenv("GCONV_PATH");
}
