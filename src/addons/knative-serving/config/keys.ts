// The supported keys of each ConfigMap with their defaults, for its _example and for warnings about other keys.

import { autoscalerDefaults } from '../autoscaler/config.ts';
import { type Setting, settings } from './settings.ts';

const fallbacks = (section: Record<string, Setting>) =>
  Object.fromEntries(Object.entries(section).map(([key, { fallback }]) => [key, fallback]));

/** config-domain is not listed, because its keys are domains. */
export const supportedKeys: Record<string, Record<string, string>> = {
  ...Object.fromEntries(Object.entries(settings).map(([name, section]) => [`config-${name}`, fallbacks(section)])),
  'config-autoscaler': autoscalerDefaults,
};
