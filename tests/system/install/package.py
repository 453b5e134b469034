"""The installed package of a build, and projects outside the tree that are built with it.

    python3 -m tests.system.install.package --build DIR {install,remove}

ctest installs the package once for all tests that require the fixture `installed_package`. A test that is started by hand installs
the package itself.
"""
import argparse
import atexit
import os
import pathlib
import shutil
import subprocess
import tempfile

from tests.system.lab.process import SLOWNESS


def run(*command, **options):
    """Returns the output of a command, or raises an error that shows the output."""
    done = subprocess.run([str(word) for word in command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          timeout=600 * SLOWNESS, check=False, **options)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, command))}: exit code {done.returncode}\n{done.stdout[-8000:]}")
    return done.stdout


def work_directory(build):
    return pathlib.Path(build).resolve() / "tests/system/install/work"


def remove(build):
    shutil.rmtree(work_directory(build), ignore_errors=True)


def install(build):
    remove(build)
    printed = run("cmake", "--install", build, "--prefix", work_directory(build) / "prefix")
    is_quick = "MAINSTAY_QUICK:BOOL=ON" in pathlib.Path(build, "CMakeCache.txt").read_text(encoding="utf-8")
    if is_quick != ("not for production" in " ".join(printed.split())):
        raise RuntimeError("the installation must warn about production if and only if the build is quick")


class Package:
    def __init__(self, build):
        self.work = work_directory(build)
        self.prefix = self.work / "prefix"
        if not self.prefix.exists():
            atexit.register(remove, build)
            install(build)

    def build(self, source, *targets, options=()):
        """Builds a copy of a CMake project, or only some of its targets, and returns the build directory. `options` go to cmake.

        Every copy has the same path relative to the prefix. The compiler cache therefore compiles equal sources only once."""
        place = pathlib.Path(tempfile.mkdtemp(dir=self.work))
        shutil.copytree(source, place / "source")
        launcher = ["-DCMAKE_CXX_COMPILER_LAUNCHER=ccache"] if shutil.which("ccache") else []
        environment = {**os.environ, "CCACHE_BASEDIR": str(self.work), "CCACHE_NOHASHDIR": "1",
                       "CCACHE_SLOPPINESS": "include_file_mtime,include_file_ctime"}
        run("cmake", "-S", place / "source", "-B", place / "build", "-G", "Ninja", f"-DCMAKE_PREFIX_PATH={self.prefix}",
            "-DCMAKE_CXX_FLAGS=-O0", *launcher, *options)
        # One compiler at a time, because other tests run in parallel.
        run("cmake", "--build", place / "build", "--parallel", "1", "--target", *(targets or ["all"]), env=environment)
        return place / "build"


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/check", help="a finished build directory")
    parser.add_argument("action", choices=("install", "remove"))
    options = parser.parse_args()
    {"install": install, "remove": remove}[options.action](options.build)
