// Looks for the file, module or program that an error calls missing among the files that the container has.

import { absolute, basename, cleanPath, dirname, isWithin } from '../../../base/files/path.ts';
import { systemDirectories } from '../../../kubernetes/cri/inspection.ts';
import type { Cause } from '../../causes/cause.ts';
import { closestMatch } from '../../explanation.ts';
import { record } from '../../observation.ts';
import { commandLineOf } from './command-line.ts';
import { finalLineCount } from './error-lines.ts';
import { fileCauses } from './file-causes.ts';
import { notInMount } from './file-errors.ts';
import { hiddenFile, missingFromMount, mountOver, visiblePaths } from './mounts.ts';
import { volumeDataDirectory } from './traceback.ts';
import type { ContainerView, ErrorRule, LoggedError } from './view.ts';
import { shownBy } from './wording.ts';

interface Wanted {
  /** Absolute, or relative to the working directory. */
  path: string;
  /** What the program may append to the path. */
  endings: string[];
  /** Set for a Python module or an npm package, which may also be installed elsewhere. */
  installer?: 'pip' | 'npm';
}

const requireStackEntry = /^- (\/.*)/;
/** Packages install their programs in such directories. */
const installedPath = /\/\.?bin\/[^/]+$/;
const packagePath = /\/(?:node_modules|site-packages|dist-packages)\/(.+)/;
const programPath = /\/\.?bin\/[^/]+$|\.\w+$/;

function wantedIn({ type, name, line, lines }: LoggedError): Wanted | undefined {
  if (type === 'noPath' || type === 'noScript') return { path: name, endings: [''] };
  if (type === 'noTemplate') return { path: `templates/${name}`, endings: [''] };
  if (type === 'noPythonModule')
    return { path: name.replace(/\.py$/, '').replaceAll('.', '/'), endings: ['.py', ''], installer: 'pip' };
  if (type !== 'noNodeModule') return undefined;
  if (!/^[./]/.test(name)) return { path: `node_modules/${name.split('/')[0]}`, endings: [''], installer: 'npm' };
  // The error is followed by the line "Require stack:", and then by the file that imported the module.
  const importer = requireStackEntry.exec(lines[lines.lastIndexOf(line) + 2] ?? '')?.[1];
  if (!importer && !name.startsWith('/')) return undefined;
  const path = (importer ? absolute(name, dirname(importer)) : name).replace(volumeDataDirectory, '');
  return { path, endings: line.includes('ERR_MODULE_NOT_FOUND') ? [''] : ['', '.js', '.json'] };
}

/** The program that an error is about, if it is not about a file. */
async function programIn(view: ContainerView, { type, name, line, lines }: LoggedError): Promise<string | false> {
  const finalLines = lines.slice(-finalLineCount);
  if (type === 'noChildProgram' || (type === 'noCommand' && finalLines.includes(line))) return name;
  // Python reports a child program as it does a file.
  if (type === 'noPath')
    return !name.includes('/') && finalLines.some((each) => each.includes('child_exception_type')) && name;
  if (type !== 'noNodeModule') return false;
  // The node image's entrypoint treats a command that is not on the PATH as a script.
  const [entrypoint, command = ''] = (await view.inspect())?.argv ?? [];
  return entrypoint === 'docker-entrypoint.sh' && /^[\w-]+$/.test(command) && name.endsWith(`/${command}`) && command;
}

export const missingFile: ErrorRule = async (view, error) => {
  const program = await programIn(view, error);
  if (program) return (await misplacedProgram(view, program)) ?? notOnPath(view, program);
  const wanted = wantedIn(error);
  if (!wanted) return notInMount(view, error);
  const found = await explainWanted(view, wanted);
  if (wanted.installer) return found ?? notInstalled(view, wanted, wanted.installer, error);
  // A shell also reports a script as not found if its interpreter is missing.
  const inCommand = found || error.type === 'noScript' ? undefined : await missingArgument(view, wanted.path);
  return found ?? inCommand ?? notInMount(view, error);
};

const hasFile = (view: ContainerView, path: string) =>
  shownBy(view, record(view.key, `The container's files include ${path}.`));

const directoryOf = async (view: ContainerView) => (await view.inspect())?.workingDirectory ?? view.spec.workingDir;

/** For an image whose files are not known: the missing file is one that the command line names. */
async function missingArgument(view: ContainerView, path: string): Promise<Cause | undefined> {
  const { argv, inCommand } = await commandLineOf(view);
  const word = argv.slice(1).find((each) => path === each || path.endsWith(`/${each}`));
  const mounts = await view.mounts();
  const mayBeMounted = path.startsWith('/') ? mountOver(mounts, path) : mounts.length > 0;
  if (!word || mayBeMounted || (await visiblePaths(view)).includes(path)) return undefined;
  return fileCauses.argumentFileMissing({ ...inCommand, word, path });
}

/** The container has no such program, as far as is known. */
export async function notOnPath(view: ContainerView, program: string): Promise<Cause> {
  const path = (await view.variables()).find(({ name, from }) => name === 'PATH' && from !== 'image');
  if (path) return fileCauses.pathVariableReplaced({ ...shownBy(view, path.field), program, origin: path.origin });
  return fileCauses.programNotOnPath({ ...shownBy(view, view.field('image')), program, image: view.spec.image ?? '' });
}

/** For a module that the known files of the container do not explain. */
async function notInstalled(view: ContainerView, wanted: Wanted, installer: 'pip' | 'npm', { logged }: LoggedError) {
  const { path } = wanted;
  const image = await view.imageFiles();
  const hasName = (each: string) => each.endsWith(`/${path}`) || each.endsWith(`/${path}.py`);
  if (image?.paths.some((each) => hasName(each) && !isInOtherPackage(each, wanted))) return undefined;

  const details = { installer, module: installer === 'npm' ? basename(path) : path.replaceAll('/', '.') };
  const directory = await directoryOf(view);
  const mounts = await view.mounts();
  const mount = directory ? mountOver(mounts, absolute(path, directory)) : mounts[0];
  const isImageKnown = Boolean(image?.complete);
  if (isImageKnown || !mount)
    return fileCauses.moduleNotInstalled({ ...shownBy(view, logged), ...details, isImageKnown });
  // Python also looks outside the working directory, so the mount may have nothing to do with it.
  return installer === 'npm' && directory ? missingFromMount(view, mount, absolute(path, directory)) : undefined;
}

/** Whether a path belongs to an installed package other than the wanted one. */
function isInOtherPackage(path: string, wanted: Wanted): boolean {
  const inPackages = packagePath.exec(path)?.[1];
  return inPackages !== undefined && !inPackages.startsWith(wanted.path.replace(/^node_modules\//, ''));
}

/** A file of the right name in another directory. */
function pathElsewhere({ path, endings, installer }: Wanted, candidates: readonly string[]): string | undefined {
  const endsWith = (end: string) =>
    candidates
      .filter((each) => endings.some((ending) => each.endsWith(end + ending)))
      .sort((a, b) => a.length - b.length);
  const matches = path.startsWith('/') ? [] : endsWith(cleanPath(`/${path}`));
  if (!installer) return matches[0] ?? endsWith(`/${basename(cleanPath(path))}`)[0];
  // A directory is a Python package only if it has modules.
  const isImportable = (each: string) => /\.py$|-packages\//.test(each) || candidates.includes(`${each}/__init__.py`);
  return installer === 'pip' ? matches.find(isImportable) : matches[0];
}

/** A name that differs by an extension or by a typo. */
function similarName(name: string, siblings: readonly string[]): string | undefined {
  const sameInitial = siblings.filter((each) => each[0] === name[0]);
  const withExtension = siblings.find((each) => each.replace(/\.\w+$/, '') === name);
  return withExtension ?? closestMatch(name, sameInitial, { sameDigits: true });
}

async function explainWanted(view: ContainerView, wanted: Wanted): Promise<Cause | undefined> {
  const directory = await directoryOf(view);
  if (!directory) return undefined;
  const { endings, installer } = wanted;
  const visible = await visiblePaths(view);
  const path = absolute(wanted.path, directory);
  const expected = endings.map((ending) => path + ending);
  if (visible.some((each) => expected.includes(each))) return undefined;

  const isInstalled = (each: string) => installer === 'pip' && each.endsWith(`/site-packages/${wanted.path}`);
  const hidden = await hiddenFile(view, (each) => expected.includes(each) || isInstalled(each));
  if (hidden) return hidden;

  const mounts = await view.mounts();
  const candidates = visible.filter((each) => !isInOtherPackage(each, wanted));
  const elsewhere = pathElsewhere(wanted, candidates);
  if (elsewhere) {
    const details = { path: elsewhere, mount: mountOver(mounts, elsewhere), expected: installer ? directory : path };
    return fileCauses.fileIsElsewhere({ ...hasFile(view, elsewhere), ...details, installer });
  }

  const parent = dirname(path);
  const siblings = visible.filter((each) => dirname(each) === parent).map(basename);
  const otherCase = candidates.find((each) => expected.some((other) => other.toLowerCase() === each.toLowerCase()));
  // A package that is not installed may resemble one of the program's files by chance.
  const similar = otherCase ?? (installer ? undefined : similarName(basename(path), siblings));
  if (similar)
    return fileCauses.fileNameDiffers({ ...hasFile(view, absolute(similar, parent)), path: expected[0]!, similar });

  if (installer) return undefined;
  const mount = mountOver(mounts, path);
  if (mount) return mount.files && missingFromMount(view, mount, path);
  if (!(await view.imageFiles())?.complete || systemDirectories.some((each) => isWithin(path, each))) return undefined;
  const details = { path, siblings: visible.includes(parent) ? siblings : undefined };
  return fileCauses.fileNotInImage({ ...shownBy(view, view.field('image')), ...details });
}

/** For a command that was not found, although the image or a mount has a file of that name. */
export async function misplacedProgram(view: ContainerView, program: string): Promise<Cause | undefined> {
  const { workingDirectory = '/' } = (await view.inspect()) ?? {};
  const expected = program.includes('/') ? absolute(program, workingDirectory) : undefined;
  const hasName = (path: string) => basename(path) === basename(program);
  const isWanted = (path: string) => (expected ? path === expected : hasName(path) && installedPath.test(path));
  const hidden = await hiddenFile(view, isWanted);
  if (hidden) return hidden;

  const visible = await visiblePaths(view);
  const path = visible.find((each) => hasName(each) && programPath.test(each));
  if (!path || (expected && visible.includes(expected))) return undefined;
  return fileCauses.programIsElsewhere({ ...hasFile(view, path), path, program });
}
