// --encryption-provider-config and its automatic reload. Upstream: apiserver/pkg/server/options/encryptionconfig.

import { sleep } from '../../../base/env/clock.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { klog } from '../../../kubernetes/api/util/klog.ts';
import type { EncryptionSettings, Rule } from '../../../kubernetes/apiserver/encryption/rules.ts';
import { quote } from './command-line.ts';
import type { Startup } from './settings.ts';

const flag = 'encryption-provider-config';
const reloadInterval = 60_000;

async function rulesOf(text: string | undefined, file: string): Promise<Rule[]> {
  if (text === undefined) {
    throw new Error(
      `error while parsing file: error while loading file: error reading encryption provider configuration file ${quote(file)}: open ${file}: no such file or directory`,
    );
  }
  const { readEncryptionConfiguration } = await loadModule(
    () => import('../../../kubernetes/apiserver/encryption/configuration.ts'),
  );
  return readEncryptionConfiguration(text, file);
}

/** Runs until the container ends. After an invalid change, the previous configuration stays in effect. */
async function reloadOnChange({ host, clock, keyRing }: Startup, file: string, initial: string | undefined) {
  let loaded = initial;
  while (true) {
    await sleep(clock, reloadInterval, host.signal);
    const text = await host.read(file);
    if (text === loaded) continue;
    try {
      await keyRing.reload(await rulesOf(text, file), host.signal);
      loaded = text;
      host.log(klog(clock, 'I', 'controller.go', `Loaded the new encryption provider config from ${file}`));
    } catch (error) {
      host.log(klog(clock, 'E', 'controller.go', `"Failed to reload ${file}" err=${quote(messageOf(error))}`));
    }
  }
}

export async function encryptionSettings(startup: Startup): Promise<EncryptionSettings | undefined> {
  const { flags, host, clock, keyRing } = startup;
  const file = flags.string(flag);
  const reloads = flags.bool(`${flag}-automatic-reload`);
  const text = file ? await host.read(file) : undefined;

  // Earlier releases accepted these flags, even the reload flag alone, and ignored them. A cluster that was stored with
  // them must still start, so the key ring records that configuration and ignores it until it changes.
  const recorded = reloads && !file ? '' : text;
  if (await keyRing.ignores('Encryption', recorded)) {
    const warning = `--${flag} was set in a release that ignored it. To enable it, change its file`;
    host.log(klog(clock, 'W', 'flags.go', warning));
    return undefined;
  }

  if (reloads && !file) throw new Error(`--${flag}-automatic-reload must be set with --${flag}`);
  const rules = file ? await rulesOf(text, file) : [];
  const settings = await keyRing.settingsFor(rules, host.signal);
  if (reloads && file) reloadOnChange(startup, file, text).catch(() => {});
  return settings;
}
