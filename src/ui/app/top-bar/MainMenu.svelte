<!-- The main menu: help, sandbox actions and appearance. -->
<script lang="ts">
  import { manualUrl } from '../../../base/lib/manual.ts';
  import { uiAddons } from '../../addons/registry.ts';
  import Icon from '../../common/Icon.svelte';
  import Menu, { type MenuItem } from '../../common/Menu.svelte';
  import { useFeatures } from '../../state/features.ts';
  import type { Theme } from '../../state/layout.svelte.ts';

  let { onhelp, onlearn }: { onhelp: () => void; onlearn: () => void } = $props();
  const { connection, dialogs, faults, layout, lists } = useFeatures();

  const themes: { id: Theme; label: string }[] = [
    { id: 'system', label: 'System theme' },
    { id: 'light', label: 'Light' },
    { id: 'dark', label: 'Dark' },
  ];
  const sandboxItems: MenuItem[] = $derived([
    { label: 'Share this cluster', disabled: !lists.serving, action: () => (dialogs.shareOpen = true) },
    {
      label: 'Sandboxes',
      note:
        connection.persisted === false
          ? 'The browser may delete your work. Use “Back up everything”.'
          : 'Switch, back up to a file or open one',
      action: () => (dialogs.sandboxOpen = true),
    },
    {
      label: 'Back up everything',
      note: 'Also to move your work to another computer',
      action: () => (dialogs.backupOpen = true),
    },
    { label: 'Restore a backup…', action: () => (dialogs.restore = {}) },
    { label: 'Erase my data…', action: () => (dialogs.learner = 'erase') },
    {
      label: 'Add-ons',
      note: uiAddons.map(({ title }) => title).join(', '),
      disabled: connection.isDetached,
      action: () => (dialogs.addonsOpen = true),
    },
    {
      label: 'kubeadm cluster',
      note: 'Control-plane nodes with static pods',
      action: () => (dialogs.kubeadmOpen = true),
    },
    {
      label: 'Cluster with racks',
      note: 'Two subnets, a router and an overlay network',
      action: () => (dialogs.racksOpen = true),
    },
    ...(connection.cluster?.restoreControlPlane
      ? [
          {
            label: 'Restore control plane',
            note: 'Resets its configuration and keeps your objects',
            action: () => void faults.restoreControlPlane(),
          },
        ]
      : []),
  ]);
  const menu: MenuItem[] = $derived([
    ...(layout.narrow && layout.whole
      ? [{ label: 'Learn', note: 'The course, assignments, exams and teaching', action: onlearn }]
      : []),
    { label: 'Help', action: onhelp },
    {
      label: 'Manual',
      note: 'Opens in a new tab',
      action: () => window.open(manualUrl('README.md'), '_blank', 'noopener'),
    },
    ...(layout.window ? [] : sandboxItems),
    ...themes.map(({ id, label }, i) => ({
      label,
      separated: i === 0,
      checked: layout.theme === id,
      action: () => layout.setTheme(id),
    })),
    {
      label: 'Large text for projectors',
      toggle: true,
      checked: layout.size === 'projector',
      action: () => layout.setSize(layout.size === 'projector' ? 'screen' : 'projector'),
    },
    {
      label: 'Single-key shortcuts',
      note: 'Such as p to pause. Help lists them.',
      toggle: true,
      checked: layout.singleKeys,
      action: () => layout.setSingleKeys(!layout.singleKeys),
    },
  ]);
</script>

<Menu label="Menu" class="control" items={menu}>
  <Icon name="menu" /><span class="wide">Menu</span>{#if connection.persisted === false}<i class="unsafe"></i>{/if}
</Menu>

<style>
  .unsafe {
    position: absolute;
    inset: 3px 1px auto auto;
    width: 6px;
    height: 6px;
    border: 3px solid #e6b450;
    border-radius: 50%;
  }
</style>
