// Gives the cluster the suite's own images, as those of a course. The suite's other images are bundled.

import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { copyTree } from '../../../scripts/lib/copy.mjs';

interface Image {
  /** The name of another of these images, or a bundled image. */
  from: string;
  /** Files from the build's `images/`, which are copied to the root directory. */
  files?: string[];
  instructions: string[];
}

const staticSite = (name: string): Image => ({
  from: 'agnhost',
  files: [`assets/${name}/html/${name}.jpg`, `assets/${name}/html/data.json`],
  instructions: ['CMD ["test-webserver"]'],
});

const images: Record<string, Image> = {
  agnhost: {
    from: 'nicolaka/netshoot',
    files: ['agnhost', 'assets/agnhost/porter/localhost.crt', 'assets/agnhost/porter/localhost.key'],
    instructions: [
      'RUN mkdir /uploads && ln -s agnhost /agnhost-2',
      'WORKDIR /',
      'ENTRYPOINT ["/agnhost"]',
      'CMD ["pause"]',
    ],
  },
  kitten: staticSite('kitten'),
  nautilus: staticSite('nautilus'),
  nonewprivs: { from: 'alpine', files: ['nnp'], instructions: ['RUN chmod u+s /nnp', 'CMD ["/nnp"]'] },
  nonroot: { from: 'debian', instructions: ['USER 1234'] },
  'sample-apiserver': {
    from: 'alpine',
    files: ['sample-apiserver'],
    instructions: ['ENTRYPOINT ["/sample-apiserver"]'],
  },
};

/** Writes the course into `directory`. `suite` is the result of `buildSuite`. */
export function writeCourse(suite: string, directory: string): void {
  const listed = execFileSync(join(suite, 'e2e.test'), ['--list-images'], { encoding: 'utf8' }).split('\n');
  // the suite also names a private agnhost, whose pull must fail
  const reference = (name: string) => listed.find((each) => each.includes(`e2e-test-images/${name}:`));
  for (const [name, { from, files = [], instructions }] of Object.entries(images)) {
    mkdirSync(join(directory, name), { recursive: true });
    for (const file of files) copyTree(join(suite, 'images', file), join(directory, name, basename(file)));
    const copy = files.length > 0 ? [`COPY ${files.map((file) => basename(file)).join(' ')} /`] : [];
    const dockerfile = [`FROM ${reference(from) ?? from}`, ...copy, ...instructions];
    writeFileSync(join(directory, name, 'Dockerfile'), `${dockerfile.join('\n')}\n`);
  }
  const folders = Object.fromEntries(Object.keys(images).map((name) => [reference(name), `./${name}`]));
  writeFileSync(join(directory, 'course.yaml'), JSON.stringify({ title: 'Conformance', images: folders }));
}
