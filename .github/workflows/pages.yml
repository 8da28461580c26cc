# Hosting the site distributes GPL programs (see NOTICE), so it is deployed only after its source is published.
# The source exceeds the size limit of Pages and goes into a release.
# The build restores no cached layers: Debian's mirrors drop a version and its source when they publish the next one.
name: Deploy to Pages

on: workflow_dispatch

permissions:
  contents: read

concurrency: pages

env:
  TAG: site-${{ github.run_number }}

jobs:
  test:
    uses: ./.github/workflows/test.yml
    with:
      linux-only: true

  build:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - name: Require a public repository
        if: github.event.repository.private
        run: |
          echo "::error::Visitors cannot download the source from the releases of a private repository."
          exit 1
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-audit --no-fund
      - name: Build and export the site
        env:
          # issues can be disabled, as they are in a new fork
          REPORT_URL: ${{ github.event.repository.has_issues && format('{0}/{1}/issues', github.server_url, github.repository) || '' }}
        run: |
          node scripts/generate-api.mjs
          npm run image
          npm run build
          node scripts/drydock.mjs export "$RUNNER_TEMP/site" ${REPORT_URL:+"--report-url=$REPORT_URL"}
          echo "Corresponding source of this site: $GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/tag/$TAG" > "$RUNNER_TEMP/site/SOURCE.txt"
          if [ "$(du -sb "$RUNNER_TEMP/site" | cut -f1)" -gt 1000000000 ]; then
            echo "::error::The site exceeds the 1 GB limit of GitHub Pages."
            exit 1
          fi
      - name: Assemble the corresponding source
        shell: bash # sets pipefail
        run: |
          npm run source -- "$RUNNER_TEMP/source" --site="$RUNNER_TEMP/site"
          # a release asset must be under 2 GiB
          tar -C "$RUNNER_TEMP" -c source | split -d -b 1900MB - source.tar.
      - uses: actions/upload-artifact@v7
        with:
          name: source
          path: source.tar.*
          compression-level: 0
          retention-days: 1
      - uses: actions/upload-pages-artifact@v5
        with:
          path: ${{ runner.temp }}/site

  # a separate job, so that npm packages never run with a token that can write
  release:
    needs: [test, build]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: source
      - env:
          GH_TOKEN: ${{ github.token }}
        run: >-
          gh release create "$TAG" source.tar.* --repo "$GITHUB_REPOSITORY" --target "$GITHUB_SHA" --latest=false
          --title "Corresponding source of $TAG" --notes "Unpack with: cat source.tar.* | tar -x"

  deploy:
    needs: release
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@v5
