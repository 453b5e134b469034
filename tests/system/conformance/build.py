"""Builds the jar and the NuGet package into build/clients, and the test drivers into build/clients/drivers."""
import os
import pathlib
import shutil
import subprocess
import zipfile

HERE = pathlib.Path(__file__).resolve().parent
TOP = HERE.parents[2]
PACKAGES = TOP / "build/clients"
DRIVERS = PACKAGES / "drivers"
JAVA_8 = pathlib.Path(os.environ.get("JAVA8_HOME", TOP / "build/conda/java8")) / "bin"
GSON = "/usr/share/java/gson.jar"
PROJECT = """<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup><OutputType>Exe</OutputType><TargetFramework>net8.0</TargetFramework><RunAnalyzers>false</RunAnalyzers></PropertyGroup>
  <ItemGroup><Reference Include="Mainstay.Client.dll" /></ItemGroup>
</Project>
"""


def package(pattern):
    found = list(PACKAGES.glob(pattern))
    if len(found) != 1:
        raise RuntimeError(f"{PACKAGES} must contain one file {pattern}. Run ./check --stage clients")
    return found[0]


def class_path(classes):
    return ":".join([str(classes), str(package("*[0-9].jar")), GSON])


def run(*command):
    subprocess.run(command, check=True, cwd=DRIVERS)


def build_java():
    run(TOP / "clients/java/make", PACKAGES)
    run(JAVA_8 / "javac", "-encoding", "UTF-8", "-cp", class_path(DRIVERS), "-d", DRIVERS, HERE / "Driver.java")


def build_dotnet():
    run("dotnet", "pack", TOP / "clients/dotnet", "--output", PACKAGES, "--disable-build-servers")
    with zipfile.ZipFile(package("*.nupkg")) as packed:
        (DRIVERS / "Mainstay.Client.dll").write_bytes(packed.read("lib/netstandard2.0/Mainstay.Client.dll"))
    (DRIVERS / "Driver.csproj").write_text(PROJECT, encoding="utf-8")
    for file in (HERE / "Driver.cs", TOP / "clients/dotnet/nuget.config"):
        shutil.copy(file, DRIVERS)
    run("dotnet", "build", "--output", "bin", "--disable-build-servers")


if __name__ == "__main__":
    shutil.rmtree(PACKAGES, ignore_errors=True)
    DRIVERS.mkdir(parents=True)
    build_java()
    build_dotnet()
