// Prepares the current sandbox before the page reads any setting.

import { drainOverflow } from '../site/overflow.ts';
import { adoptSandboxes, currentSandbox, markOpened } from './list.ts';
import { isPresetSlot, presets } from './presets.ts';
import { loadSettings, readSetting, writeSetting } from './settings.ts';
import { configKey } from './stored-config.ts';

export async function enterSandbox(): Promise<void> {
  adoptSandboxes();
  if (isPresetSlot(currentSandbox.slot) && readSetting(configKey) === null) {
    writeSetting(configKey, JSON.stringify(presets[currentSandbox.slot].config()));
    writeSetting('drydock/guide-away', 'true');
  }
  markOpened();
  // Starting the cluster loads them again, and reports a failure.
  await Promise.all([loadSettings().catch(() => {}), drainOverflow()]);
}
