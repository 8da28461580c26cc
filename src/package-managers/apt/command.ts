// Runs apt-get, apt and apk for the images' script (images/containers/apt). The response is a line of shell code, and
// then the archive that it extracts. Invariant: nothing is sent until every package has been verified and unpacked.

import { concat, toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { shellQuote } from '../../base/lib/shell-quote.ts';
import { buildWithDocker } from '../../kubernetes/api/docker-nodes.ts';
import { type Bytes, packEntries } from '../../nodes/image-store/file-tree.ts';
import type { Client } from '../mirror/upstream.ts';
import { needsScript } from './configure.ts';
import { checkPlacedSize, fitIntoLayer } from './fit.ts';
import { install, type Sources, type Wanted } from './install.ts';
import { debianName } from './names.ts';
import { place, recordDirectory } from './placement.ts';

const optionWithValue = /^(-[qy]*[otcX]|--(option|target-release|config-file|virtual|repository))$/;
const unsupported = /^(-[qy]*[sd][qy]*|--(simulate|dry-run|just-print|download-only|print-uris|root))$/;
/** There are no package lists, downloads or upgrades in the container for these to act on. */
const withoutEffect = /^(update|(dist-|full-)?upgrade|(auto|dist-?)?clean|check|fix|cache)$/;
/** Debian's web servers expect this user, which comes with base-passwd. */
const addWebUser = `grep -q ^www-data: /etc/passwd || { echo www-data:x:33:33::/var/www:/bin/false >> /etc/passwd; echo www-data:x:33: >> /etc/group; }`;

const installOperation = /^(install|reinstall|add)$/;
const removeOperation = /^((auto)?(remove|purge)|del)$/;
const listOperation = /^(list|info)$/;
const packageOperand = /^(?<name>[a-z\d][a-z\d+._-]*)(?::i386)?(?:=(?<version>\S+))?$/;
const removableName = /^\w[\w+.-]*$/;
const compilers = ['gcc', 'clang', 'golang-go', 'rustc'];
const webServers = ['nginx', 'apache2', 'lighttpd'];

/** Shell code that prints the messages, and has no line break of its own. */
function print(messages: string[]): string {
  if (messages.length === 0) return ':';
  const lines = messages.flatMap((message) => message.split('\n'));
  return `printf '%s\\n' ${lines.map(shellQuote).join(' ')}`;
}

const printError = (messages: string[]) => `${print(messages)} >&2`;
const uninstall = (names: string[]) => `uninstall ${names.map(shellQuote).join(' ')}`;

function readOperands(args: string[]): string[] {
  const refused = args.find((arg) => unsupported.test(arg));
  if (refused) throw new Error(`Drydock does not support the option ${refused}`);
  return args.filter((arg, i) => /^[^-]/.test(arg) && !optionWithValue.test(args[i - 1] ?? ''));
}

export function readPackage(operand: string, isAlpine: boolean): Wanted {
  const { name, version } = packageOperand.exec(operand)?.groups ?? {};
  if (!name) {
    throw new Error(`Unable to locate package ${operand}\nDrydock installs packages only by their exact names.`);
  }
  return { name: debianName(name, isAlpine), version };
}

/**
 * The container's paths, without the links to BusyBox. The script lists those links, the line "applets", all files, and
 * the line "end".
 */
function readListing(listing: string): Set<string> {
  const [applets = [], all = []] = listing.split(/^applets\n/m).map((part) => part.split('\n'));
  if (all.at(-2) !== 'end') throw new Error('The container has too many files in /usr, /var and /opt');
  const replaceable = new Set(applets);
  return new Set(all.filter((path) => !replaceable.has(path)).map((path) => path.slice(1)));
}

/** `report` has the tool, the user's ID, the arguments and the listing, separated by NUL. */
export async function runPackageCommand(
  report: string,
  sources: Sources,
  signal: AbortSignal,
  isBuildStep = false,
): Promise<Bytes> {
  const [tool, user, ...args] = report.split('\0');
  const listing = args.pop() ?? '';
  const isAlpine = tool === 'apk';
  const notes = new Set<string>();
  const finished = new AbortController();
  const client: Client = {
    signal: AbortSignal.any([signal, finished.signal]),
    note: (text) => notes.add(`drydock: ${text}`),
  };

  function respond(code: string[], archive = new Uint8Array()): Bytes {
    const line = [printError([...notes]), ...code].join('; ');
    return concat([toBytes(`${line}\n`), archive]);
  }

  async function add(wanted: Wanted[]): Promise<Bytes> {
    const existing = readListing(listing);
    const { present, packages } = await install(wanted, existing, sources, client);
    const lines = present.map(({ name }) => `${name} is already the newest version.`);
    if (packages.length === 0) return respond([print(lines)]);
    if (user !== '0') throw new Error('Unable to install packages: Permission denied, are you root?');

    const names = packages.map(({ name }) => name);
    if (names.some((name) => compilers.includes(name))) {
      client.note(
        `compilers are slow on the emulated CPU: seconds for a small file, and hours for a large project. For that, ${buildWithDocker}`,
      );
    }
    const incomplete = packages.filter(needsScript).map(({ name }) => name);
    if (incomplete.length > 0) {
      client.note(`maintainer scripts do not run, so users and services are not set up for ${incomplete.join(', ')}`);
    }

    const code = [
      print([...lines, 'The following NEW packages will be installed:', `  ${names.toSorted().join(' ')}`]),
      `tar -x -C / || { ${uninstall(names)}; exit 100; }`,
    ];
    if (names.some((name) => webServers.includes(name))) code.push(addWebUser);
    code.push(print(packages.map(({ name, version }) => `Setting up ${name} (${version}) ...`)));
    const entries = place(packages, existing);
    checkPlacedSize(entries);
    return respond(code, await packEntries(isBuildStep ? fitIntoLayer(entries, client) : entries));
  }

  try {
    const [operation = '', ...operands] = readOperands(args);
    if (withoutEffect.test(operation)) return respond([print(['Reading package lists... Done'])]);
    if (installOperation.test(operation)) return await add(operands.map((each) => readPackage(each, isAlpine)));
    if (removeOperation.test(operation)) {
      const names = operands.filter((each) => removableName.test(each)).map((each) => debianName(each, isAlpine));
      return respond([uninstall(names)]);
    }
    if (listOperation.test(operation)) return respond(['echo busybox', `ls /${recordDirectory} 2> /dev/null || :`]);
    throw new Error(`Invalid operation ${operation}\nDrydock's ${tool} can install, remove and list packages.`);
  } catch (error) {
    const prefix = isAlpine ? 'ERROR' : 'E';
    const exitCode = isAlpine ? 1 : 100;
    return respond([printError([`${prefix}: ${messageOf(error)}`]), `exit ${exitCode}`]);
  } finally {
    // One failed download ends the others.
    finished.abort();
  }
}
