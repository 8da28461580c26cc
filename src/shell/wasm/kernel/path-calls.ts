// The system calls that name a file.

import { absolute } from '../../../base/files/path.ts';
import { AT, type Attributes, fail, type Location, O } from '../protocol.ts';
import type { OpenFile } from './descriptors.ts';
import { openFile } from './open.ts';
import type { Process } from './process.ts';
import { openDevice, shellInput, shellOutput } from './streams.ts';

const X_OK = 1;
const descriptorPath = /^\/dev\/fd\/(\d+)$/;
/** Indexed by descriptor. */
const standardStreams = ['/dev/stdin', '/dev/stdout', '/dev/stderr'];
const endsInDots = (path: string) => /\/\.\.?\/*$/.test(path);

export function pathCalls(process: Process) {
  const { descriptors, program } = process;
  const { files, run } = program;

  /** A device, another descriptor or the pipe of >(...). */
  function special(given: string, flags = 0): OpenFile | undefined {
    if (!given.includes('/dev/')) return undefined;
    const path = absolute(given, '/');
    const sink = run.state.machine.sinks.get(path);
    if (sink) return { ...shellOutput(sink.write, run), close: sink.end };
    if (path === '/dev/tty') {
      if (flags & O.ACCMODE) return shellOutput(run.io.stdout, run);
      return run.input.terminal ? shellInput(run.input) : fail('ENXIO');
    }
    const fd = descriptorPath.exec(path)?.[1] ?? standardStreams.indexOf(path);
    return descriptors.entries.get(Number(fd))?.file ?? openDevice(path, flags, process.random);
  }

  async function stat(location: Location, follow: boolean): Promise<Attributes> {
    if (location.length === 1 && location[0] !== AT.FDCWD) return descriptors.file(location[0]).stat();
    const path = process.pathOf(location);
    return (await special(path, O.WRONLY)?.stat()) ?? files.stat(path, follow);
  }

  async function unusedPath(location: Location): Promise<string> {
    const path = process.pathOf(location);
    if (special(path) || (await files.find(path, false))) fail('EEXIST');
    await files.checkParent(path);
    return path;
  }

  return {
    stat,
    async open(location: Location, flags: number, mode: number): Promise<number> {
      const path = process.pathOf(location);
      const fd = descriptors.firstFree();
      const stream = special(path, flags);
      if (stream && flags & O.DIRECTORY) fail('ENOTDIR');
      const file = stream ?? (await openFile(files, path, flags, mode & 0o7777 & ~process.umask, program.now()));
      return descriptors.add(file, Boolean(flags & O.CLOEXEC), fd);
    },
    close: (fd: number) => descriptors.close(fd),
    /** Only the permission to execute is enforced. */
    async access(location: Location, wanted: number, follow: boolean): Promise<void> {
      const { mode } = await stat(location, follow);
      if (wanted & X_OK && !(mode & 0o111)) fail('EACCES');
    },
    async mkdir(location: Location, mode: number): Promise<void> {
      await files.changing().mkdir(await unusedPath(location), { mode: mode & ~process.umask });
    },
    async remove(location: Location, isDirectory: boolean): Promise<void> {
      const path = process.pathOf(location);
      if (special(path)) fail('EACCES');
      const { type } = await files.stat(path, false);
      if (isDirectory !== (type === 'directory')) fail(isDirectory ? 'ENOTDIR' : 'EISDIR');
      const draft = files.draftAt(path);
      if (draft) {
        files.moveDraft(draft);
        await draft.discard();
        if (draft.kind === 'temporary' || !(await files.find(path, false))) return;
      }
      await files.syncContent();
      await files.changing().remove(path);
    },
    async rename(source: Location, target: Location, replaces: boolean): Promise<void> {
      const [from, to] = [process.pathOf(source), process.pathOf(target)];
      if (special(from) || special(to)) fail('EACCES');
      const { type } = await files.stat(from, false);
      const old = await files.find(to, false);
      if (old && !replaces) fail('EEXIST');
      if (endsInDots(from) || endsInDots(to)) fail('EBUSY');
      if (type !== 'directory' && to.endsWith('/')) fail('ENOTDIR');
      if (!old) await files.checkParent(to);
      const draft = files.draftAt(from);
      // One write replaces the target, so neither the editor nor a kubelet sees the temporary file of `sed -i`.
      const isDirect = draft?.kind === 'temporary' && (!old || (old.type === 'file' && old.nlink === 1));
      if (isDirect) files.moveDraft(draft, to);
      if (draft) await files.store(Object.assign(draft, { kind: 'plain' }));
      if (isDirect) return;
      await files.changing().rename(from, to);
      if (draft?.openCount) files.moveDraft(draft, to);
    },
    symlink: async (target: string, location: Location) => files.changing().symlink(target, await unusedPath(location)),
    async link(source: Location, target: Location, follow: boolean): Promise<void> {
      const from = process.pathOf(source);
      const draft = files.draftAt(from);
      if (draft) await files.store(Object.assign(draft, { kind: 'plain' }));
      await files.changing().link(follow ? await files.fs.realpath(from) : from, await unusedPath(target));
    },
    readlink: async (location: Location) =>
      (await stat(location, false)).type === 'symlink' ? files.fs.readlink(process.pathOf(location)) : fail('EINVAL'),
    /** Has no effect on links, devices and pipes. */
    async change(location: Location, given: { mode?: number; mtime?: number | 'now' }, follow: boolean): Promise<void> {
      const { type } = await stat(location, follow);
      if (type !== 'file' && type !== 'directory') return;
      const path = process.pathOf(location);
      const draft = files.draftAt(path);
      const { mode } = given;
      const mtime = given.mtime === 'now' ? program.now() : given.mtime;
      if (mode !== undefined) await (draft ? draft.change({ mode }) : files.changing().chmod(path, mode));
      if (mtime !== undefined) await (draft ? draft.change({ mtime }) : files.changing().utimes(path, mtime));
    },
    async chdir(location: Location): Promise<void> {
      if ((await stat(location, true)).type !== 'directory') fail('ENOTDIR');
      process.folder = await files.fs.realpath(process.pathOf(location));
    },
    getcwd: () => files.fs.realpath(process.folder),
  };
}
