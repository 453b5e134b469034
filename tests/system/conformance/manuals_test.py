"""Follows docs/java.md in projects outside the checkout, which get only the built jar or NuGet package."""
import os
import pathlib
import re
import shutil
import subprocess

from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import free_ports

from .build import JAVA_8, TOP, package
from .site import OPTIONS, SiteTest, install_counter, wait_for_counter

DEBIAN_MAVEN = pathlib.Path("/usr/share/maven-repo")
POM = """<project><modelVersion>4.0.0</modelVersion><groupId>plant</groupId><artifactId>example</artifactId><version>1</version>
<properties><maven.compiler.release>8</maven.compiler.release><project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
</properties><dependencies>{dependency}</dependencies><build><sourceDirectory>.</sourceDirectory><plugins>{plugins}</plugins></build>
</project>"""


def blocks(language):
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```$", (TOP / "docs/java.md").read_text(encoding="utf-8"))


def debian_plugin(name):
    version = max(jar.parent.name for jar in DEBIAN_MAVEN.glob(f"org/apache/maven/plugins/maven-{name}-plugin/*[0-9]/*.jar"))
    return f"<plugin><artifactId>maven-{name}-plugin</artifactId><version>{version}</version></plugin>"


class ManualsTest(SiteTest):
    def setUp(self):
        super().setUp()
        self.development = Cluster(self.place / "development", 1, OPTIONS.build, {"services.directory": str(self.place / "services")})
        self.addCleanup(self.development.stop)
        self.development.prepare()
        install_counter(self.development)
        self.production = self.prepare()
        for cluster in (self.development, self.production):
            cluster.start(120)
        wait_for_counter(self.development)
        self.project = self.place / "project"
        self.project.mkdir()
        shutil.copy(self.production.ca, self.project)
        self.release = self.shell(f"'{self.production.daemon}' --version").strip()

    def shell(self, script, **environment):
        run = subprocess.run(["bash", "-ec", script], cwd=self.project, capture_output=True, text=True, env={
            **os.environ, "LC_ALL": "C.UTF-8", "MAINSTAY_TOKEN": self.production.token, "NUGET_PACKAGES": str(self.place / "nuget"),
            "UseSharedCompilation": "false", "MSBUILDDISABLENODEREUSE": "1", **environment})
        self.assertEqual(0, run.returncode, script + run.stdout + run.stderr)
        return run.stdout

    def write_program(self, name, first, *others):
        """Returns the output that the manual promises. Only the last node of the production cluster is up."""
        text = first.replace("// Add the other examples here.", "".join(others))
        text = text.replace("127.0.0.1:7400", self.development.endpoint(1)).replace("plant-c:7400", self.production.endpoint(1))
        (self.project / name).write_text(re.sub("plant-[ab]:7400", f"127.0.0.1:{free_ports(1)[0]}", text), encoding="utf-8")
        return "".join(re.findall("//> (.*\n)", "".join([first, *others])))

    def run_java_example(self, **environment):
        shutil.copy(package(f"*-{self.release}.jar"), self.project)
        expected = self.write_program("Example.java", *blocks("java"))
        self.assertEqual(expected, self.shell(blocks("sh")[2], **environment))

    def test_java_8(self):
        self.assertIn('version "1.8.', self.shell(f"'{JAVA_8}/java' -version 2>&1"))
        self.run_java_example(PATH=f"{JAVA_8}:{os.environ['PATH']}")

    def test_the_java_of_debian_and_maven(self):
        self.run_java_example()
        shutil.copy(package("*.pom"), self.project)
        repository = self.place / "maven"
        shutil.copytree(DEBIAN_MAVEN, repository, copy_function=os.symlink)
        plugins = "".join(map(debian_plugin, ("install", "resources", "compiler")))
        (self.project / "pom.xml").write_text(POM.format(dependency=blocks("xml")[0], plugins=plugins), encoding="utf-8")
        (self.project / ".mvn").mkdir()
        (self.project / ".mvn/maven.config").write_text(f"--offline\n-Dmaven.repo.local={repository}\n", encoding="utf-8")
        self.shell(blocks("sh")[0] + "mvn compile", MAVEN_OPTS="-XX:TieredStopAtLevel=1")
        self.assertTrue((self.project / "target/classes/Example.class").exists())

    def test_dotnet(self):
        _, create, _, run = blocks("sh")
        (self.project / "packages").mkdir()
        shutil.copy(package(f"*.{self.release}.nupkg"), self.project / "packages")
        (self.project / "nuget.config").write_text(blocks("xml")[1], encoding="utf-8")
        self.shell(create)
        expected = self.write_program("Program.cs", *blocks("csharp"))
        self.assertEqual(expected, self.shell(run))


if __name__ == "__main__":
    run_tests(OPTIONS)
