import { expect, it } from 'vitest';
import { withChanges } from './busybox.mjs';

const configuration = '# a heading\n# CONFIG_STATIC is not set\nCONFIG_STATIC_LIBGCC=y\nCONFIG_KB=4\nCONFIG_NC=y\n';

it('switches settings on and off and changes their values, each in its place', () => {
  expect(withChanges(configuration, '# why\nCONFIG_KB=64\n# CONFIG_NC is not set\n\nCONFIG_STATIC=y\n')).toBe(
    '# a heading\nCONFIG_STATIC=y\nCONFIG_STATIC_LIBGCC=y\nCONFIG_KB=64\n# CONFIG_NC is not set\n',
  );
});

it('refuses a setting that there is not, which Kconfig would pass over', () => {
  expect(() => withChanges(configuration, 'CONFIG_STATC=y')).toThrow('busybox has no setting CONFIG_STATC');
});
