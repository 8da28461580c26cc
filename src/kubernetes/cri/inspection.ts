// What a node's kernel knows about a pod, as evidence for diagnoses. This is not part of the CRI; the v86 runtime
// implements all of it, and the Docker runtime only `inspectPod`.

export interface SocketAddress {
  protocol: string;
  address: string;
  port: number;
}

/** The file that a container's command resolves to, classified by its first bytes. */
export type Executable = { path: string } & (
  | { format: 'elf'; architecture: string }
  | { format: 'script'; interpreter: string; crlf: boolean }
  | { format: 'text'; bom: boolean }
  | { format: 'other' }
);

/** A Python process that has started, and whose block-buffered standard output has not reached the log. */
export interface BufferedPython {
  isLogEmpty: boolean;
  /** A print() that does not flush, as FILE:LINE. Always set unless the log is empty. */
  print?: string | undefined;
}

/** A container's use of the CPU between two readings of its counters, in cluster ms. */
export interface CpuInterval {
  from: number;
  to: number;
  /** The share of it in which the container ran or waited for the CPU. It includes `throttled`. */
  busy: number;
  throttled: number;
}

/** An image that was built, tagged or loaded here. */
export interface LocalImage {
  /** "docker.io/library/shop:1". */
  name: string;
  id: string;
  /** Cluster ms. */
  created?: number | undefined;
}

export interface ContainerInspection {
  name: string;
  image?: Omit<LocalImage, 'name'>;
  /** The last minutes of all its attempts, oldest first. */
  cpuHistory?: CpuInterval[];
  /** The command line after merging the image's defaults and expanding $(VARIABLES). */
  argv: string[];
  /** The image's ENTRYPOINT followed by its CMD. */
  imageArgv: string[];
  entrypoint?: string[] | undefined;
  uid: number;
  /** The image's ENV, as NAME=VALUE. */
  imageEnv?: string[] | undefined;
  workingDirectory?: string | undefined;
  /** Set while its main process would not receive the stop signal: the names of that process and of its other ones. */
  ignoresStop?: string[] | undefined;
  /** The CFS periods in which a running container had work, and those in which it reached its CPU limit. */
  cpuPeriods?: { total: number; throttled: number } | undefined;
  bufferedPython?: BufferedPython | undefined;
  /** Only for a container that has exited or been restarted. */
  executable?: Executable | undefined;
}

/** A connection that the kubelet opened for port forwarding or the API server's proxy. */
export interface KubeletDial {
  port: number;
  /** Cluster ms. */
  time: number;
  failed: boolean;
}

export interface PodInspection {
  /** Cluster ms. */
  time: number;
  /** Undefined while no container is running. */
  listeners?: SocketAddress[] | undefined;
  /** The listeners when the kubelet last stopped a container, for example after a failed liveness probe. */
  listenersAtStop?: SocketAddress[] | undefined;
  /** Added by the kubelet: the latest for each port, oldest first. */
  dials?: KubeletDial[] | undefined;
  /** From /etc/resolv.conf as the containers see it. */
  nameservers?: string[] | undefined;
  searches?: string[] | undefined;
  /** The latest attempt of each container. */
  containers: ContainerInspection[];
}

/** A destination that a pod dialled, before Service address translation, whether or not the connection succeeded. */
export interface ConnectionAttempt extends SocketAddress {
  ageMs: number;
}

export interface NodeConnectionAttempt extends ConnectionAttempt {
  /** The pod's IP address. */
  source: string;
}

/** Where a running container writes. Paths are the container's, and long lists are truncated. */
export interface ContainerStorage {
  name: string;
  /** Non-empty files in its writable layer, and how long after its creation each was last modified. */
  written: { path: string; afterMs: number }[];
  /** The files that its processes have open for writing, on volumes or not. */
  open: string[];
  /** The working directory of its main process. */
  workingDirectory?: string | undefined;
  /** Its writable mounts that contain no files. */
  emptyMounts: string[];
}

export interface FileMode {
  path: string;
  uid: number;
  gid: number;
  /** As `ls -l` prints it: "drwxr-x---". */
  mode: string;
}

export interface ProcessUser {
  name: string;
  uid: number;
  /** Its group and its supplementary groups. */
  gids: number[];
  /** It has CAP_DAC_OVERRIDE or CAP_DAC_READ_SEARCH. */
  ignoresModes: boolean;
}

/** What decides whether a container's processes may open a path. */
export interface PathAccess {
  /** The path's directories, outermost first, and then the path. It ends before a missing file or a symbolic link. */
  files: FileMode[];
  /** Empty unless the container runs. */
  processes: ProcessUser[];
}

export interface SourceLine {
  path: string;
  number: number;
  text: string;
  /** It is indented, as in a function. */
  nested?: boolean;
}

/** A call that reads, serves or watches a file, in Python or JavaScript. */
export const fileAccess =
  /(?:\bopen|\.read(?:_text|_bytes)?|readFile(?:Sync)?|createReadStream|send_?[fF]ile|send_from_directory|\.static|\bwatch\w*)\(/;

const loopbackMention = /localhost|127\.0/;
/** `^\w+=$` is a line of an env file whose value has been removed. */
const notableCode =
  /^\w+=$|environ|getenv|process\.env|localhost|127\.0\.0\.1|(?:Flask|FastAPI|\.run|\.listen|serve)\(/;
const commentLine = /^\s*(?:#|\/\/)/;
const maxLineLength = 400;

/** The lines of a program that read a variable or file, name the loopback address, or create or start a server. */
export const notableLines = (path: string, source: string): SourceLine[] =>
  source.split('\n').flatMap((line, i) => {
    // An env file may hold passwords, and its other values do not matter.
    const hidesValue = path.endsWith('.env') && !loopbackMention.test(line);
    const text = hidesValue ? line.replace(/=.*/, '=') : line;
    const isNotable = fileAccess.test(text) || notableCode.test(text);
    if (!isNotable || commentLine.test(text)) return [];
    return [{ path, number: i + 1, text: text.trim().slice(0, maxLineLength), nested: /^\s/.test(text) }];
  });

/** Left out of ImageFiles. */
export const systemDirectories = [
  ...'bin sbin lib lib64 boot dev proc sys run tmp etc'.split(' ').map((name) => `/${name}`),
  ...'bin sbin lib libexec include share'.split(' ').flatMap((name) => [`/usr/${name}`, `/usr/local/${name}`]),
  ...'lib cache log spool'.split(' ').map((name) => `/var/${name}`),
];

/** The files and directories of a container's image, including those that a volume hides. */
export interface ImageFiles {
  /** The container's name. */
  name: string;
  paths: string[];
  /** False if `paths` is truncated. */
  complete: boolean;
  lines: SourceLine[];
}

export interface PodInspector {
  /** Only for containers whose image is not bundled. */
  inspectFiles(podSandboxId: string): Promise<ImageFiles[]>;
  inspectPod(podSandboxId: string): Promise<PodInspection>;
  inspectStorage(podSandboxId: string): Promise<ContainerStorage[]>;
  inspectAccess(podSandboxId: string, container: string, path: string): Promise<PathAccess | undefined>;
  localImages(): Promise<LocalImage[]>;
  /** Newest first. Loopback traffic and hostNetwork pods are not recorded. */
  connectionAttempts(podSandboxId: string): Promise<ConnectionAttempt[]>;
  /** The connection attempts of all pods of the node, including deleted ones. */
  nodeConnectionAttempts(): Promise<NodeConnectionAttempt[]>;
}
