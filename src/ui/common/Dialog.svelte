<!-- A modal dialog that opens when it is mounted. Its owner unmounts it in `onclose`. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import Icon from './Icon.svelte';
  import LoadFailureBanner from './LoadFailureBanner.svelte';

  interface Props {
    title: string;
    /** In pixels, limited by the viewport. */
    width?: number;
    /**
     * 'prompt' has no close button. 'page' has a fixed height, and its content provides the heading and padding.
     * 'window' fills the viewport, and its content also provides the close button.
     */
    variant?: 'standard' | 'prompt' | 'page' | 'window';
    onclose: () => void;
    oncancel?: (event: Event) => void;
    children: Snippet;
  }

  let { title, width = 560, variant = 'standard', onclose, oncancel, children }: Props = $props();
  let dialog: HTMLDialogElement;

  /** Unlike unmounting, this returns the focus to the element that opened the dialog. */
  export function close(): void {
    dialog.close();
  }
</script>

<dialog
  class={['sized', { full: variant === 'page', window: variant === 'window' }]}
  style:width={variant === 'window' ? 'auto' : `${width}px`}
  aria-label={title}
  {onclose}
  {oncancel}
  bind:this={dialog}
  {@attach (element) => element.showModal()}
>
  {#if variant !== 'window'}
    <header>
      {#if variant !== 'page'}<h2>{title}</h2>{/if}
      {#if variant !== 'prompt'}
        <button type="button" class="icon-btn" aria-label="Close" onclick={close}>
          <Icon name="close" />
        </button>
      {/if}
    </header>
  {/if}
  <LoadFailureBanner />
  {@render children()}
</dialog>

<style>
  dialog {
    max-width: calc(100vw / var(--size) - 32px);
    max-height: calc(96dvh / var(--size));
    padding: 20px 24px;
    border: 1px solid var(--line);
    border-radius: var(--r-l);
    background: var(--surface);
    color: var(--ink);
    box-shadow: var(--shadow-2);
  }

  dialog::backdrop {
    background: rgb(6 18 30 / 0.45);
  }

  header {
    display: flex;
    align-items: flex-start;
    gap: 12px;
    margin-bottom: 8px;
  }

  h2 {
    flex: 1;
    font-size: var(--t-xl);
    font-weight: 650;
    line-height: 1.25;
    letter-spacing: -0.01em;
  }

  .window[open] {
    display: flex;
    flex-direction: column;
    max-width: none;
    height: auto;
    max-height: none;
    padding: 0;
    border: 0;
    border-radius: 0;
    background: var(--sunken);
  }

  .full {
    height: 900px;
    padding: 0;
    background: var(--raised);
    /* keeps a focused control below the close button */
    scroll-padding-top: 56px;
  }

  .full header {
    position: sticky;
    z-index: 1;
    top: 12px;
    float: right;
    margin: 0 12px 0 0;
    border-radius: var(--r-m);
    background: var(--raised);
  }

  @media (max-width: 360px) {
    dialog {
      max-width: calc(100vw / var(--size) - 8px);
      padding: 12px;
    }
  }
</style>
