import { describe, expect, it } from 'vitest';
import { busyboxApplets, Tree } from './archive.mjs';

const program = (...names: string[]) =>
  Buffer.from(`\x7fELF\x01 \x9f\x02${['[', '[[', ...names].join('\0')}\0\0/var/log/wtmp\0-/bin/sh\0`, 'latin1');

describe('busyboxApplets', () => {
  it('reads the names out of the program, without running it', () => {
    expect(
      busyboxApplets(program('ash', 'busybox', 'linuxrc', 'mkfs.ext2', 'sh', 'start-stop-daemon', 'zcat')),
    ).toEqual(['[', '[[', 'ash', 'mkfs.ext2', 'sh', 'start-stop-daemon', 'zcat']);
  });

  it('refuses a program that has no such list', () => {
    expect(() => busyboxApplets(Buffer.from('\x7fELF nothing here'))).toThrow('no list of applets');
  });
});

describe('a tree with its links followed', () => {
  it('has what they lead to in their place', () => {
    const tree = new Tree()
      .file('/share/site/index.php', 'index')
      .file('/share/js/lodash/lodash.js', 'lodash', 0o755)
      .link('/share/site/js', '../js')
      .link('/share/site/js.txt', '/share/js/lodash/lodash.js')
      .link('/src/site', '/share/site');
    const files = tree.followed('/src/site').sorted();
    expect(files.map(([path, { content, mode }]) => [path, content?.toString() ?? mode])).toEqual([
      ['/index.php', 'index'],
      ['/js', 0o755],
      ['/js.txt', 'lodash'],
      ['/js/lodash', 0o755],
      ['/js/lodash/lodash.js', 'lodash'],
    ]);
  });

  it('refuses links that lead nowhere, or round', () => {
    expect(() => new Tree().link('/a/b', 'c').followed('/a')).toThrow('/a/c is not in this tree');
    expect(() => new Tree().link('/a/b', 'b').followed('/a')).toThrow('in circles');
  });
});
