import { type Installer, launcherOf } from '../installer.ts';

export const installers: Installer[] = [
  {
    name: 'Knative Serving',
    effect:
      "The add-on knative-serving is enabled: Drydock's own implementation, with Kourier and a default domain, whichever version was requested.",
    urls: /^(github\.com\/knative(-extensions|-sandbox)?|storage\.googleapis\.com\/knative-(releases|nightly))\/(serving|net-kourier)\/.*\/(serving(-crds|-core|-default-domain)?|kourier)\.yaml/,
    addon: 'knative-serving',
    script: 'addons enable knative-serving',
  },
  {
    name: 'kn',
    effect: "The terminal's own kn is used, which manages Serving only.",
    urls: /^github\.com\/knative\/client\/releases\/.*\/kn-linux-[^/.]+$/,
    download: () => launcherOf('kn'),
  },
];
