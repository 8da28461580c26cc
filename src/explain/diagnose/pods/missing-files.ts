// Looks for the file, module or program that an error calls missing among the files that the container has.

import type { Container, Pod } from '../../../api/generated/types.ts';
import { systemDirectories } from '../../../cri/inspection.ts';
import { absolute, basename, cleanPath, dirname, isWithin } from '../../../files/path.ts';
import { type ClusterReader, inspectContainer } from '../../cluster-reader.ts';
import { closestMatch, code, type Finding, finding, formatList } from '../../explanation.ts';
import { filesOf, mountOver } from './file-errors.ts';
import { imageFiles, placeOf, sourceLines } from './program.ts';

interface Wanted {
  /** Absolute, or relative to the working directory. */
  path: string;
  /** What the program may append to the path. */
  endings: string[];
  /** A Python module or an npm package, which may also be installed elsewhere. */
  module?: 'python' | 'npm';
}

const rebuild = 'Then build the image with a new tag, and use that tag.';
const inImage = (text: string, advice: string): Finding => ({
  text,
  fix: { text: `${advice} ${rebuild}`, outsidePod: true },
});

// Each of these captures the name of what is missing.
const missingPythonModule = /(?:No module named|Could not import(?: module)?) ["']?([\w./-]+)/;
const missingNodeModule = /Cannot find (?:module|package) '(.+?)'/;
const missingNodeScript = /Cannot find module '(?:\/.*)?\/([\w-]+)'/;
const missingTemplate = /TemplateNotFound: (\S+)/;
const missingQuotedPath =
  /(?:can't open(?: file)?|No such file or directory:|ENOENT: no such file or directory, \w+|^RuntimeError: Directory) '([^' ]+)'/;
const missingScript =
  /(?:sh: (?:(?:line )?\d+: )?(?:exec: )?|cannot open )([\w.-]*\/[\w./-]+|[\w-]+\.sh): (?:not found|No such file)/;
const missingCommand = /sh: (?:(?:line )?\d+: )?(?:exec: )?(?:line \d+: )?([\w.-]+): (?:command )?not found/;
const missingAttribute =
  /(?:Failed to find attribute|Attribute) ["'](?<name>\w+)["'] (?:not found )?in (?:module )?["'](?<module>[\w.]+)/;

const finalLineCount = 3;
const maxListedFiles = 8;
const relativeOrAbsolute = /^[./]/;
const requireStackEntry = /^- (\/.*)/;
/** The timestamped directory that the symbolic links of a ConfigMap volume point to. */
const volumeDataDirectory = /\/\.\.\d[^/]*/;
const applicationAssignment = /^(\w+)(?:: \w+)? ?= ?(?:\w+\.)?(?:Flask|FastAPI)\(/;
const programPath = /\/\.?bin\/[^/]+$|\.\w+$/;

function wantedIn(line: string, lines: readonly string[]): Wanted | undefined {
  const python = missingPythonModule.exec(line)?.[1];
  if (python) return { path: python.replace(/\.py$/, '').replaceAll('.', '/'), endings: ['.py', ''], module: 'python' };

  const node = missingNodeModule.exec(line)?.[1];
  if (node && !relativeOrAbsolute.test(node)) {
    return { path: `node_modules/${node.split('/')[0]}`, endings: [''], module: 'npm' };
  }
  if (node) {
    // The error is followed by the line "Require stack:", and then by the file that imported the module.
    const firstStackLine = lines[lines.lastIndexOf(line) + 2] ?? '';
    const importer = requireStackEntry.exec(firstStackLine)?.[1];
    if (!importer && !node.startsWith('/')) return undefined;
    const path = importer ? absolute(node, dirname(importer)) : node;
    const endings = line.includes('ERR_MODULE_NOT_FOUND') ? [''] : ['', '.js', '.json'];
    return { path: path.replace(volumeDataDirectory, ''), endings };
  }

  const path = missingQuotedPath.exec(line)?.[1] ?? missingScript.exec(line)?.[1];
  if (path) return { path, endings: [''] };
  const template = missingTemplate.exec(line)?.[1];
  return template ? { path: `templates/${template}`, endings: [''] } : undefined;
}

async function filesIn(reader: ClusterReader, pod: Pod, spec: Container) {
  const image = await imageFiles(reader, pod, spec);
  const visible = (image?.paths ?? []).filter((path) => !mountOver(spec, path));
  for (const mount of spec.volumeMounts ?? []) {
    // With a subPath, the mount path itself is the file.
    const files = mount.subPath ? [''] : await filesOf(reader, pod, mount);
    for (const file of files ?? []) visible.push(cleanPath(`/${mount.mountPath}/${file}`));
  }
  return { image, visible };
}

/** The node image's entrypoint treats a command that is not on the PATH as a script. */
async function passedToNode(reader: ClusterReader, pod: Pod, spec: Container, line: string) {
  const name = missingNodeScript.exec(line)?.[1];
  if (!name) return undefined;
  const inspected = await inspectContainer(reader, pod, spec.name);
  const [entrypoint, command] = inspected?.argv ?? [];
  return entrypoint === 'docker-entrypoint.sh' && command === name ? name : undefined;
}

/** `lines`: the log that has `line`. */
export async function missingFile(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  line: string,
  lines: readonly string[],
): Promise<Finding | undefined> {
  const attribute = missingAttribute.exec(line)?.groups;
  if (attribute) return missingApplication(reader, pod, spec, attribute.name!, attribute.module!);
  if (/Could not locate a Flask application/.test(line)) {
    const [application] = await applicationsIn(reader, pod, spec);
    return (
      application &&
      wrongApplication('`flask run` looks only for app.py or wsgi.py, unless it gets --app.', application)
    );
  }

  const isNearEnd = lines.slice(-finalLineCount).includes(line);
  const inShell = isNearEnd ? missingCommand.exec(line)?.[1] : undefined;
  const program = inShell ?? (await passedToNode(reader, pod, spec, line));
  if (program && program !== 'source') {
    return (
      (await misplacedProgram(reader, pod, spec, program)) ??
      finding(
        `The image ${code(spec.image ?? '')} has no ${code(program)} on its PATH.`,
        'Correct the name, install the program in the Dockerfile, or use an image that has it.',
      )
    );
  }

  const wanted = wantedIn(line, lines);
  return wanted && explainWanted(reader, pod, spec, wanted);
}

interface FileSearch {
  wanted: Wanted;
  /** The working directory. */
  directory: string;
  /** Where the program looked, without an ending. */
  expected: string;
  /** The paths that the container sees. */
  visible: string[];
  /** Those that may be the wanted file. */
  candidates: string[];
  /** The names in the directory of `expected`. */
  siblings: string[];
}

/** Reports a file of the right name in another directory. */
function foundElsewhere(
  spec: Container,
  { wanted, directory, expected, visible, candidates }: FileSearch,
): Finding | undefined {
  const { endings, module } = wanted;
  const isRelative = !wanted.path.startsWith('/');
  const tail = module || isRelative ? cleanPath(`/${wanted.path}`) : `/${basename(expected)}`;
  const endsWith = (end: string) =>
    candidates.filter((path) => endings.some((each) => path.endsWith(end + each))).sort((a, b) => a.length - b.length);
  const matches = endsWith(tail);
  if (!module) matches.push(...endsWith(`/${basename(expected)}`));
  // A directory is a Python package only if it has modules.
  const isImportable = (path: string) => /\.py$|-packages\//.test(path) || visible.includes(`${path}/__init__.py`);
  const elsewhere = module === 'python' ? matches.find(isImportable) : matches[0];
  if (!elsewhere) return undefined;
  if (elsewhere.includes('/site-packages/')) {
    return inImage(
      `The image has it at ${elsewhere}, where this Python does not look.`,
      'Install it with the Python and for the user that run the program, or put the virtual environment first on PATH.',
    );
  }

  const place = module ? `its working directory is ${directory}` : `the program looks for ${expected}`;
  const reference = module ? 'name of the module' : 'path';
  const settings = mountOver(spec, elsewhere) ? 'workingDir or the mountPath' : 'WORKDIR or COPY in the Dockerfile';
  const advice =
    module === 'npm'
      ? `Run npm install in the program's directory, without -g. ${rebuild}`
      : `Correct the ${reference}, or ${settings}.`;
  return { text: `The container has ${elsewhere}, but ${place}.`, fix: { text: advice, outsidePod: true } };
}

/** A file whose name differs in case, by an extension or by a typo. */
function similarFile({ wanted, expected, candidates, siblings }: FileSearch): string | undefined {
  const lowercase = wanted.endings.map((ending) => (expected + ending).toLowerCase());
  const otherCase = candidates.find((path) => lowercase.includes(path.toLowerCase()));
  if (otherCase) return otherCase;
  if (wanted.module === 'npm') return undefined;

  const name = basename(expected);
  const sameInitial = siblings.filter((each) => each[0] === name[0]);
  if (wanted.module === 'python') return closestMatch(`${name}.py`, sameInitial);
  const withExtension = siblings.find((each) => each.replace(/\.\w+$/, '') === name);
  return withExtension ?? closestMatch(name, sameInitial);
}

/** A sentence with a leading space about the directory that lacks the file; empty for the root. */
function describeParent({ expected, visible, siblings }: FileSearch): string {
  const parent = dirname(expected);
  if (parent === '/') return '';
  if (!visible.includes(parent)) return ` It has no directory ${parent}.`;
  return ` ${parent} contains ${formatList(siblings.map(code), maxListedFiles) || 'nothing'}.`;
}

async function explainWanted(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  wanted: Wanted,
): Promise<Finding | undefined> {
  const directory = (await inspectContainer(reader, pod, spec.name))?.workingDirectory ?? spec.workingDir;
  if (!directory) return undefined;
  const { endings, module } = wanted;
  const { image, visible } = await filesIn(reader, pod, spec);
  const expected = absolute(wanted.path, directory);
  const isExpected = (path: string) => endings.some((ending) => path === expected + ending);
  if (visible.some(isExpected)) return undefined;

  const mount = mountOver(spec, expected);
  const hidden = image?.paths.find((path) => isExpected(path) && path !== mount?.mountPath);
  if (mount && hidden) {
    return finding(
      `The image has ${hidden}, but the volume ${code(mount.name)} at ${mount.mountPath} hides it.`,
      'Mount the volume at a directory of its own, or mount single files with subPath.',
    );
  }

  const candidates = visible.filter((path) => module === 'npm' || !path.includes('/node_modules/'));
  const parent = dirname(expected);
  const siblings = visible.filter((path) => dirname(path) === parent).map(basename);
  const search = { wanted, directory, expected, visible, candidates, siblings };
  const elsewhere = foundElsewhere(spec, search);
  if (elsewhere) return elsewhere;
  const similar = similarFile(search);
  if (similar) {
    return {
      text: `There is no ${expected}${module ? '.py' : ''}, but ${code(similar)}; names must match exactly, including case.`,
      fix: { text: 'Correct the name where the program or its command uses it, or rename the file.', outsidePod: true },
    };
  }
  if (!image?.complete || mount || systemDirectories.some((each) => isWithin(expected, each))) return undefined;
  if (!module) {
    return inImage(
      `The image has no ${expected}.${describeParent(search)}`,
      'Correct the path, or COPY or create it in the Dockerfile; check .dockerignore too.',
    );
  }

  const name = basename(expected);
  const [application] = await applicationsIn(reader, pod, spec);
  const argv = (await inspectContainer(reader, pod, spec.name))?.argv.join(' ') ?? '';
  return application && argv.includes(`${name}:`)
    ? wrongApplication(`Its command names the module ${code(name)}, which is not in the image.`, application)
    : undefined;
}

async function applicationsIn(reader: ClusterReader, pod: Pod, spec: Container) {
  const applications: { name: string; place: string }[] = [];
  for (const line of await sourceLines(reader, pod, spec)) {
    const name = applicationAssignment.exec(line.text)?.[1];
    if (name) applications.push({ name, place: placeOf(line) });
  }
  return applications;
}

const wrongApplication = (text: string, { name, place }: { name: string; place: string }): Finding => ({
  text: `${text} The application is ${code(name)} in ${place}.`,
  fix: {
    text: 'Name it in the command as MODULE:VARIABLE, or as "MODULE:create_app()" if a function creates it.',
    outsidePod: true,
  },
});

async function missingApplication(reader: ClusterReader, pod: Pod, spec: Container, name: string, module: string) {
  const [application] = await applicationsIn(reader, pod, spec);
  return application && wrongApplication(`The module ${code(module)} has no top-level ${code(name)}.`, application);
}

/** For a command that was not found, although the container has a file of that name. */
export async function misplacedProgram(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  program: string,
): Promise<Finding | undefined> {
  const { visible } = await filesIn(reader, pod, spec);
  const path = visible.find((each) => basename(each) === basename(program) && programPath.test(each));
  const { workingDirectory = '/' } = (await inspectContainer(reader, pod, spec.name)) ?? {};
  if (!path || (program.includes('/') && path === absolute(program, workingDirectory))) return undefined;
  const notOnPath = program.includes('/') ? '' : `, but ${dirname(path)} is not on its PATH`;
  return finding(
    `The container has ${path}${notOnPath}.`,
    'Use that full path in the command, or add its directory to PATH in the Dockerfile.',
  );
}
