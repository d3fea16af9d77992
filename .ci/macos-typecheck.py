#!/usr/bin/env python3
"""Type-checks the package for macOS on Linux, without Apple's SDK.

Usage: macos-typecheck.py PACKAGE SCRATCH [--all]

The stand-in SDK has the Linux toolchain's own modules, which carry macOS availability, and the C
headers in PyPI's ziglang. By default, it checks every file except those of the workbook's own
tests that have no `#if`. With --all, it checks those too. Delete SCRATCH after changing toolchains.

This can't find differences in Apple's Foundation, or anything about Objective-C, linking, or
behavior at run time.
"""
import json
import os
import re
import shutil
import subprocess
import sys
import zipfile
from concurrent.futures import ThreadPoolExecutor
from graphlib import TopologicalSorter
from pathlib import Path

ZIG = "ziglang==0.16.0"
HEADERS = """arpa/inet dirent dlfcn errno fcntl libproc limits mach/mach math netdb netinet/in
netinet/tcp poll pthread sched semaphore signal spawn stdio stdlib string sys/file sys/ioctl
sys/resource sys/socket sys/stat sys/sysctl sys/time sys/wait termios time unistd
uuid/uuid""".split()
MODULES = """Swift _Concurrency _StringProcessing RegexBuilder Glibc Synchronization Dispatch
FoundationEssentials FoundationInternationalization Foundation Testing""".split()
# What Apple's overlay has and Glibc's doesn't.
DARWIN = """
public var stdout: UnsafeMutablePointer<FILE> { get set }
public var stderr: UnsafeMutablePointer<FILE> { get set }
public var TIOCGWINSZ: UInt { get }
public var CLOCK_MONOTONIC: clockid_t { get }
"""

if len(sys.argv) < 3 or sys.argv[3:] not in ([], ["--all"]):
    sys.exit(__doc__)
package, scratch = (Path(path).resolve() for path in sys.argv[1:3])
sdk, built = scratch / "sdk", scratch / "built"


def run(*command, **options):
    return subprocess.run(list(map(str, command)), text=True, capture_output=True, **options)


def require(*command, **options):
    result = run(*command, **options)
    if result.returncode:
        sys.exit(result.stderr[:4000])
    return result.stdout


info = json.loads(require("swiftc", "-print-target-info"))
resources = Path(info["paths"]["runtimeResourcePath"])
FRONTEND = [resources / "../../bin/swift-frontend", "-frontend", "-diagnostic-style", "llvm"]
MAC = FRONTEND + [
    "-target", "arm64-apple-macosx15.0", "-disable-objc-interop", "-O", "-sdk", sdk, "-I", sdk,
    "-resource-dir", sdk / "resources", "-module-cache-path", scratch / "cache",
    "-plugin-path", resources / "host/plugins",
    "-in-process-plugin-server-path", resources / "host/libSwiftInProcPluginServer.so"]


def install_headers():
    """Adds the C headers of macOS to the SDK, as the module Darwin."""
    require(sys.executable, "-m", "pip", "download", "--no-deps", "-d", scratch, ZIG)
    with zipfile.ZipFile(next(scratch.glob("ziglang*.whl"))) as wheel:
        folder = "ziglang/lib/libc/include/any-darwin-any"
        wheel.extractall(scratch, [name for name in wheel.namelist() if name.startswith(folder)])
    shutil.copytree(scratch / folder, sdk / "usr/include")
    (sdk / "Darwin.h").write_text("".join(f"#include <{name}.h>\n" for name in HEADERS))
    (sdk / "module.modulemap").write_text(
        'module Darwin [system] { header "Darwin.h" export * }\nmodule _DispatchOverlayShims {}\n')
    (sdk / "resources").mkdir()
    for name in ["shims", "clang"]:
        (sdk / "resources" / name).symlink_to(resources / name)


def interface(module):
    """Returns a toolchain module's interface. Some ship only in binary form."""
    folder = resources / f"linux/{module}.swiftmodule"
    path = next(folder.glob("*gnu.swiftinterface"), scratch / f"{module}.txt")
    if not path.exists():
        require(*FRONTEND, "-merge-modules", "-emit-module", *folder.glob("*.swiftmodule"),
                "-module-name", module, "-swift-version", "5", "-enable-library-evolution",
                "-Xcc", f"-fmodule-map-file={sdk}/module.modulemap", "-o", scratch / "unused",
                "-disable-diagnostic-passes", "-emit-module-interface-path", path)
    return path.read_text()


def install_module(module, name):
    """Recompiles a toolchain module's interface for macOS."""
    text = re.sub(r"(?m)^.*import (_SynchronizationShims|CDispatch|_Foundation\w+)$", "",
                  interface(module))
    text = re.sub(r"\b(SwiftGlibc|Glibc|SwiftOverlayShims)\b", "Darwin", text)
    text = re.sub(r"@backDeployed\(.*?\)", "", text)
    text = text.replace("Darwin.__sighandler_t", "Darwin.sig_t")
    flags = re.sub(r"-target\S* \S+", "", re.search("swift-module-flags: (.*)", text)[1]).split()
    if module in MODULES[:6]:
        flags += ["-disable-implicit-concurrency-module-import",
                  "-disable-implicit-string-processing-module-import"]
    source = scratch / f"{name}.swiftinterface"
    source.write_text(text + (DARWIN if name == "Darwin" else ""))
    # Some declarations mention private or Linux-only types, so errors are tolerated here.
    result = run(*MAC, *flags, "-emit-module",
                 "-experimental-skip-all-function-bodies", "-suppress-warnings",
                 "-experimental-allow-module-with-compiler-errors",
                 source, "-o", sdk / f"{name}.swiftmodule")
    if not (sdk / f"{name}.swiftmodule").exists():
        sys.exit(result.stderr[:3000])


def install_sdk():
    built.mkdir(parents=True, exist_ok=True)
    if not sdk.exists():
        install_headers()
    for module in MODULES:
        name = module.replace("Glibc", "Darwin")
        if not (sdk / f"{name}.swiftmodule").exists():
            install_module(module, name)


def verify_sdk():
    """Exits unless the SDK rejects a Linux-only call and an API that macOS 15 lacks."""
    source = scratch / "Unportable.swift"
    source.write_text("import Foundation\nfunc a() { _ = __errno_location() }\n"
                      "func b() { _ = Task.immediate { 1 } }\n")
    errors = run(*MAC, "-typecheck", source).stderr
    for expected in ["cannot find '__errno_location'", "only available in macOS 26"]:
        if expected not in errors:
            sys.exit(f"The stand-in SDK should have reported: {expected}\n{errors}")


def package_targets():
    """Returns the targets by name, including both the learner's tests and the workbook's own."""
    targets = {}
    for extra in [{}, {"OWN_TESTS": "1"}]:
        description = require("swift", "package", "--scratch-path", scratch / "swiftpm", "describe",
                              "--type", "json", cwd=package, env=os.environ | extra)
        targets |= {target["name"]: target for target in json.loads(description)["targets"]}
    return targets


def sources(target):
    """Returns a target's files, plus a stub for the accessor that SwiftPM generates for resources."""
    files = [Path(target["path"], name) for name in target["sources"]]
    if target.get("resources"):
        files.append(built / "Bundle+Module.swift")
        files[-1].write_text("import Foundation\nextension Bundle { static let module = main }")
    return files


def compile_command(target):
    command = MAC + ["-module-name", target["name"], "-package-name", "workbook", "-swift-version",
                     "6", "-parse-as-library", "-enable-testing", "-DDEBUG", "-I", built]
    if not target["path"].startswith(("Chapters", "Solutions")):
        for feature in ["ExistentialAny", "InternalImportsByDefault", "MemberImportVisibility"]:
            command += ["-enable-upcoming-feature", feature]
    return command


def emit_module(target, files):
    """Returns whether a target's declarations compile. Its dependencies must have been emitted."""
    result = run(*compile_command(target), "-emit-module", "-experimental-skip-all-function-bodies",
                 "-o", built / f"{target['name']}.swiftmodule", *files, cwd=package)
    print(result.stderr, end="", flush=True)
    return not result.returncode


def check_bodies(target, files):
    """Returns whether a target's function bodies type-check."""
    is_own_test = target["path"].startswith("Tests/Workbook") or target["name"] == "ExampleTests"
    chosen = [file for file in files if "--all" in sys.argv or not is_own_test
              or re.search(r"(?m)^ *#if ", (package / file).read_text())]
    inputs = [word for file in files for word in ["-primary-file"] * (file in chosen) + [file]]
    result = run(*compile_command(target), "-typecheck", *inputs, cwd=package) if chosen else None
    errors = result.stderr if result else ""
    print(f"{target['name']}: {len(chosen)} of {len(files)} files\n{errors}", end="", flush=True)
    return not (result and result.returncode)


def main():
    install_sdk()
    verify_sdk()
    targets = package_targets()
    files = {name: sources(target) for name, target in targets.items()}
    graph = {name: target.get("target_dependencies", []) for name, target in targets.items()}
    imported = set().union(*graph.values())
    failed, checks = set(), {}
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for name in TopologicalSorter(graph).static_order():
            if name in imported and not emit_module(targets[name], files[name]):
                failed.add(name)
            checks[name] = pool.submit(check_bodies, targets[name], files[name])
    failed |= {name for name, check in checks.items() if not check.result()}
    sys.exit(f"Failed for macOS: {', '.join(sorted(failed))}" if failed else 0)


if __name__ == "__main__":
    main()
