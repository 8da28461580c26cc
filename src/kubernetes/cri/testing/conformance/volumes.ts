// Conformance tests for volumes and subPath mounts.

import { expect, test } from 'vitest';
import { decoder, type Kit } from './kit.ts';

export function testVolumes({ subject, real, withPod, start, exited, logText }: Kit): void {
  test('volume files are visible in the container, replaced together, and removed with the pod', async () => {
    await withPod(async (pod, uid) => {
      const encode = (text: string) => new TextEncoder().encode(text);
      const path = await subject.os.volumePath(uid, 'config');
      expect(await subject.os.volumePath(uid, 'config')).toBe(path);
      await subject.os.writeVolume(path, [
        { path: 'key', content: encode('first\n'), mode: 0o644 },
        { path: 'nested/other', content: encode('deep\n'), mode: 0o600 },
      ]);
      const mounts = [{ containerPath: '/etc/config', hostPath: path, readonly: true }];
      const first = await start(pod, ['cat', '/etc/config/key', '/etc/config/nested/other'], { mounts });
      await exited(first);
      expect(await logText(first)).toBe('first\ndeep\n');
      await subject.os.writeVolume(path, [{ path: 'key', content: encode('second\n'), mode: 0o644 }]);
      expect(decoder.decode(await subject.os.readFile(`${path}/key`, 100))).toBe('second\n');
      expect(decoder.decode(await subject.os.readFile(`${path}/key`, 3))).toBe('sec');
      expect(await subject.os.readFile(`${path}/nested/other`, 100)).toBeUndefined();
      const second = await start(pod, ['cat', '/etc/config/key'], { mounts, metadata: { name: 'main', attempt: 1 } });
      await exited(second);
      expect(await logText(second)).toBe('second\n');
      await subject.os.removeVolumes(uid);
      expect(await subject.os.readFile(`${path}/key`, 100)).toBeUndefined();
    });
  });

  test('a removed volume can be recreated, as when a static pod is added again', async () => {
    const uid = '00000000-0000-4000-8000-eeeeeeeeeeee';
    for (const text of ['first', 'second']) {
      const path = await subject.os.volumePath(uid, 'v');
      await subject.os.writeVolume(path, [{ path: 'key', content: new TextEncoder().encode(text), mode: 0o644 }]);
      expect(decoder.decode(await subject.os.readFile(`${path}/key`, 100))).toBe(text);
      await subject.os.removeVolumes(uid);
    }
  });

  test('one file can be mounted and written by the container, as termination messages are', async () => {
    await withPod(async (pod, uid) => {
      const path = await subject.os.volumePath(uid, 'termination-log.main.0');
      await subject.os.writeVolume(path, [{ path: 'termination-log', content: new Uint8Array(), mode: 0o666 }]);
      const id = await start(pod, ['sh', '-c', 'echo "out of cheese" > /dev/termination-log; exit 2'], {
        mounts: [{ containerPath: '/dev/termination-log', hostPath: `${path}/termination-log`, readonly: false }],
      });
      expect((await exited(id)).exitCode).toBe(2);
      expect(decoder.decode(await subject.os.readFile(`${path}/termination-log`, 4096))).toBe('out of cheese\n');
    });
  });

  test('writeVolume refuses to leave its directory', async () => {
    const path = await subject.os.volumePath('00000000-0000-4000-8000-ffffffffffff', 'v');
    await expect(
      subject.os.writeVolume(path, [{ path: '../out', content: new Uint8Array(), mode: 0o644 }]),
    ).rejects.toThrow();
    await subject.os.removeVolumes('00000000-0000-4000-8000-ffffffffffff');
  });

  real('a read-only mount cannot be written', async () => {
    await withPod(async (pod, uid) => {
      const path = await subject.os.volumePath(uid, 'ro');
      const mounts = [{ containerPath: '/ro', hostPath: path, readonly: true }];
      const id = await start(pod, ['sh', '-c', 'echo x > /ro/file'], { mounts });
      expect((await exited(id)).exitCode).not.toBe(0);
    });
  });

  real('a missing subPath is created with the mode of its volume; one that escapes it is rejected', async () => {
    await withPod(async (pod, uid) => {
      const path = await subject.os.volumePath(uid, 'parts');
      await subject.os.prepareSubPath(path, 'new/part');
      const mounts = [{ containerPath: '/v', hostPath: path, readonly: false }];
      const script = 'cd /v; stat -c %a new new/part; ln -s /etc out; ln -s new/part in; touch file';
      const id = await start(pod, ['sh', '-c', script], { mounts });
      await exited(id);
      expect(await logText(id)).toBe('777\n777\n');
      for (const inside of ['in', 'in/more', 'file', '.', 'new/']) await subject.os.prepareSubPath(path, inside);
      for (const outside of ['out', 'out/more', 'out/passwd'])
        await expect(subject.os.prepareSubPath(path, outside)).rejects.toThrow('it leads out of the volume');
      await expect(subject.os.prepareSubPath(path, 'file/below')).rejects.toThrow();
    });
  });

  real('a file written later replaces the directory created for its subPath', async () => {
    await withPod(async (_, uid) => {
      const path = await subject.os.volumePath(uid, 'late');
      await subject.os.writeVolume(path, []);
      await subject.os.prepareSubPath(path, 'key');
      await subject.os.writeVolume(path, [{ path: 'key', content: new TextEncoder().encode('here'), mode: 0o644 }]);
      expect(decoder.decode(await subject.os.readFile(`${path}/key`, 100))).toBe('here');
    });
  });
}
