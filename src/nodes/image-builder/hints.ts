// Explains a failed RUN step, mostly by what it printed.

import { buildWithDocker } from '../../kubernetes/api/docker-nodes.ts';

export const noInternet = `This step needs the internet. Builds reach only the Python, npm and Debian registries, through the default settings of pip, npm and apt-get in the bundled images. COPY the files instead, or ${buildWithDocker}.`;

export const notExecutable =
  'The program may not be executable. Run chmod +x on its file and build again, or copy it with COPY --chmod=755.';

export const missingInterpreter =
  'If the file is a script, its #! line names a program that the image lacks, or has a Windows line ending. Use #!/bin/sh and LF line endings, and build again.';

/** What crun prints, as the container's only output, if the kernel does not find the program that runs a file. */
export const interpreterError = /^exec container process \(missing dynamic library\?\)/;

/** Adds the correction to a runtime's error about a program that it may not execute. */
export function addStartHint(error: unknown): never {
  if (error instanceof Error && /OCI runtime.*exec.*permission denied/is.test(error.message)) {
    error.message += `\n${notExecutable}`;
  }
  throw error;
}

const hints: { pattern: RegExp; hint: string }[] = [
  {
    pattern: /nothing can be installed from inside this cluster|this cluster has no way out/,
    hint: 'The base image is from an earlier release of Drydock, which could not install these packages. Repeat the build with --pull.',
  },
  {
    pattern:
      /command '[\w-]*(gcc|g\+\+|cc)' failed|No such file or directory: '[\w-]*(gcc|g\+\+|\bcc|c\+\+)'|gyp ERR!|Unknown compiler|pg_config executable not found|Rust compiler|Cargo, the Rust|\b(gcc|g\+\+|cc|make): (command )?not found/,
    hint: `This step needs a compiler, which this image lacks. Use a version of the package that is prebuilt for linux/386. \`apt-get install build-essential\` adds a compiler, but it is slow here: for more than a few files, ${buildWithDocker}.`,
  },
  {
    pattern: /requires a different Python|No module named '(distutils|imp|cgi)'/,
    hint: `The python image runs Python 3.13, whichever version FROM names. Use versions of the packages that support it, or ${buildWithDocker}.`,
  },
  {
    pattern: /Cannot find module '@rolldown\/binding-|not yet supported by the native Rollup build/,
    hint: "Vite 5 and later need a bundler that has no build for the nodes' architecture, linux/386. Use Vite 4: change the Dockerfile's installation step to `RUN npm install -D vite@4`. For React, add @vitejs/plugin-react@4 to that line.",
  },
  {
    pattern: /EBADPLATFORM|not a supported wheel on this platform|linux-ia32/,
    hint: `A package does not support the nodes' architecture, linux/386. Remove it, or ${buildWithDocker}.`,
  },
  {
    pattern: /^npm error code (E404|ETARGET)/,
    hint: "Offline, npm sees only bundled and cached versions, and the course's packages. Otherwise, check the name and version of the package.",
  },
  {
    pattern: /\b(javac?|mvn|gradle|go|dotnet|ruby|bundle|cargo): (command )?not found/,
    hint: `This image lacks that toolchain. If no bundled image has it, ${buildWithDocker}.`,
  },
  { pattern: /sh: .*\/\S+\.sh: not found/, hint: `Check the path. ${missingInterpreter}` },
  { pattern: interpreterError, hint: missingInterpreter },
  // The image lacks the package manager.
  { pattern: /No module named pip\b|\b(pip3?|np[mx]|cpanm?|pecl): (command )?not found/, hint: noInternet },
];

const unsatisfied = /satisfies the requirement (?<requirement>.+) \(from versions: (?<listed>.*)\)/;
const pinnedRequirement = /^(?<name>[^\s<>=!~]+)==[\w.]+$/;

/** For pip's report of a requirement that no listed version satisfies. */
function versionHint(line: string): string | undefined {
  const { requirement, listed = '' } = unsatisfied.exec(line)?.groups ?? {};
  if (!requirement) return undefined;
  const scope =
    'pip sees only the files for Python 3.13 on linux/386, whichever version FROM names, and offline only bundled and cached ones, and those of the course.';
  if (listed === 'none') {
    return `A "drydock:" line above may give the cause and the fix. Check the name of the package if no line gives a cause. ${scope} If it has no such file, ${buildWithDocker}.`;
  }
  const name = pinnedRequirement.exec(requirement)?.groups?.name;
  // If several versions are listed, only the package mirror knows which of them have wheels.
  return name && !listed.includes(',')
    ? `Change ${requirement} to ${name}==${listed}. ${scope}`
    : `Make the edits that the "drydock:" lines above name, if any, or else allow a version that pip lists. ${scope}`;
}

export const hintFor = (line: string): string | undefined =>
  versionHint(line) ?? hints.find(({ pattern }) => pattern.test(line))?.hint;
