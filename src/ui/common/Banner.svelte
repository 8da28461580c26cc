<!-- A banner below the top bar, with a message and actions. -->
<script lang="ts">
  import type { ComponentProps, Snippet } from 'svelte';
  import Icon from './Icon.svelte';

  interface Props {
    icon: ComponentProps<typeof Icon>['name'];
    /** Marks a warning, which screen readers announce. */
    warns?: boolean;
    /** Its text changes with time, so its owner announces it instead. */
    isSilent?: boolean;
    /** Names a banner that is not a warning, as a landmark. */
    label?: string;
    /** On a phone, the actions go below the message. */
    wraps?: boolean;
    children: Snippet;
    actions: Snippet;
  }
  let { icon, warns = false, isSilent = false, wraps = false, label, children, actions }: Props = $props();
</script>

<section
  class={['banner line sized', { warns, wraps }]}
  aria-label={label}
  role={warns ? 'status' : undefined}
  aria-live={isSilent ? 'off' : undefined}
>
  <Icon name={icon} size={14} />
  <p>{@render children()}</p>
  {@render actions()}
</section>

<style>
  .line {
    gap: 8px;
    min-height: 30px;
    padding: 0.4vh 8px 0.4vh 14px;
    line-height: 1.25;
    color: var(--ink);
  }

  .warns {
    background: var(--waiting-soft);
  }

  p {
    font-variant-numeric: tabular-nums;
  }

  @media (max-width: 520px) {
    .wraps {
      flex-wrap: wrap;
      justify-content: flex-end;
    }

    .wraps > p {
      flex-basis: 80%;
    }
  }
</style>
