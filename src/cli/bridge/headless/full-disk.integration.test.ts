import { mkdtempSync, rmSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseFlags } from '../../dispatch.ts';
import { readServeOptions } from '../../serve-flags.ts';
import { startHeadless } from './headless.ts';

const configMaps = '/api/v1/namespaces/default/configmaps';

/** Until the returned mock is restored, each append writes half of its bytes and fails, as on a full file system. */
async function fillDisk() {
  await using probe = await open(import.meta.filename);
  const handles = Object.getPrototypeOf(probe) as FileHandle;
  const { appendFile } = handles;
  return vi.spyOn(handles, 'appendFile').mockImplementation(async function (this: FileHandle, bytes) {
    await appendFile.call(this, (bytes as Uint8Array).subarray(0, (bytes as Uint8Array).length / 2));
    throw Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
  });
}

test.each([1, 3])(
  '%i members serve reads on a full disk, also after a restart',
  { timeout: 60_000 },
  async (members) => {
    const dataDir = mkdtempSync(join(tmpdir(), 'drydock-full-'));
    const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
    const flags = [
      'serve',
      '--secure-port=0',
      `--data-dir=${dataDir}`,
      `--etcd-members=${members}`,
      '--no-controllers',
    ];
    const start = () => startHeadless(readServeOptions(parseFlags(flags)));
    let cluster = await start();
    onTestFinished(async () => {
      vi.restoreAllMocks();
      await cluster.stop();
      rmSync(dataDir, { recursive: true });
    });
    const create = async (name: string) => {
      const init = { method: 'POST', headers: { 'content-type': 'application/json' } };
      const response = await cluster.fetch(configMaps, { ...init, body: JSON.stringify({ metadata: { name } }) });
      return response.ok ? 'created' : (await response.json()).message;
    };
    const names = async () => {
      const { items } = await (await cluster.fetch(configMaps)).json();
      return items.map(({ metadata }: { metadata: { name: string } }) => metadata.name);
    };
    const problem = `no space left on device: ${join(dataDir, 'etcd-')}`;

    expect(await create('before')).toBe('created');
    const full = await fillDisk();
    expect(await create('refused')).toContain(problem);
    expect(printed).toHaveBeenCalledWith(expect.stringContaining(problem));
    expect(await names()).toEqual(['before']);

    await cluster.stop();
    cluster = await start();
    expect(await names()).toEqual(['before']);
    expect(await create('refused')).toContain(problem);

    full.mockRestore();
    await expect.poll(() => create('later'), { timeout: 20_000 }).toBe('created');
    expect(printed).toHaveBeenCalledWith(expect.stringContaining('the disk has space again'));
    await cluster.stop();
    cluster = await start();
    expect(await names()).toEqual(['before', 'later']);
  },
);
