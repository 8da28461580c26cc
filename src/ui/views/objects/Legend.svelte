<ul aria-label="Legend">
  <li><i class="edge"></i>owns</li>
  <li><i class="edge reference"></i>refers to</li>
  <li><b class="text-error" aria-hidden="true">✕</b>broken</li>
  <li><i class="block"></i>ready</li>
  <li><i class="block unready"></i>not ready</li>
</ul>

<style>
  ul,
  li {
    display: flex;
    align-items: center;
    gap: 4px;
  }

  ul {
    flex-wrap: wrap;
    gap: 0 12px;
  }

  .edge {
    width: 16px;
    border-top: 2px solid var(--ink-3);
  }

  .reference {
    border-top-style: dashed;
  }

  .block {
    width: 11px;
    height: 11px;
    border-radius: 2px;
    background: var(--ready);
  }

  .unready {
    border: 1px solid var(--working);
    background: repeating-linear-gradient(135deg, var(--working) 0 1px, transparent 1px 3.5px);
  }
</style>
