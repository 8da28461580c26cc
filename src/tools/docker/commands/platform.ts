// The flag --platform of build, pull and run.

import { text } from '../../../base/command/flags.ts';
import type { Context } from '../client.ts';

const nativePlatform = /^(linux\/)?i?386$/;

export const platformFlag = text(
  'platform',
  'No effect: linux/386 is used, or linux/amd64 under emulation if there is no such build',
);

export function warnAboutPlatform({ io }: Context, platform = ''): void {
  if (platform !== '' && !nativePlatform.test(platform)) {
    io.stderr(`WARNING: --platform=${platform} has no effect: the nodes are linux/386\n`);
  }
}

export const checkPlatform = (context: Context): void => warnAboutPlatform(context, context.flags.string('platform'));
