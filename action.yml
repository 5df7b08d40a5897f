name: chaos
description: Runs chaos scenarios, fails on a regression since the earlier jobs, and uploads the reports. Needs an x86-64 Linux runner.
inputs:
  version:
    description: The version of the npm package chaos-orchestrator, such as 0.6.0.
    required: true
  scenarios:
    description: Scenario files or directories, separated by spaces or newlines. Quotes and wildcards are not expanded.
    default: scenarios/
  options:
    description: More options for chaos run, separated like the scenarios. Do not pass --out, --junit, --summary or --html.
    default: --seeds 1..5
  name:
    description: Selects the history and names the artifacts. Give each job its own name, and change it to start a new history.
    default: chaos
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v6
      with:
        node-version: 26
        package-manager-cache: false
    - shell: bash
      env:
        VERSION: ${{ inputs.version }}
      # GitHub does not enforce required inputs, and npm takes an empty version for the latest.
      run: npm install --global "chaos-orchestrator@${VERSION:?set the input version}"
    - uses: actions/cache/restore@v5
      id: history
      with:
        path: reports/history.ndjson
        key: chaos-history/${{ inputs.name }}/${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: chaos-history/${{ inputs.name }}/
    - shell: bash
      env:
        SCENARIOS: ${{ inputs.scenarios }}
        OPTIONS: ${{ inputs.options }}
        NAME: ${{ inputs.name }}
      run: |
        read -ra words <<<"${SCENARIOS//$'\n'/ } ${OPTIONS//$'\n'/ }"
        chaos run --gate --junit junit.xml --summary "$GITHUB_STEP_SUMMARY" --html "./$NAME-problems.html" "${words[@]}"
    - uses: actions/cache/save@v5
      if: always() && steps.history.outcome == 'success'
      with:
        path: reports/history.ndjson
        key: ${{ steps.history.outputs.cache-primary-key }}
    # GitHub shows a file without an archive in the browser. Its name is the name of the artifact.
    - uses: actions/upload-artifact@v7
      id: page
      if: failure()
      with:
        path: ${{ inputs.name }}-problems.html
        archive: false
    - if: failure() && steps.page.outputs.artifact-url != ''
      shell: bash
      env:
        URL: ${{ steps.page.outputs.artifact-url }}
      run: echo "### The problems and their causes are at $URL" >>"$GITHUB_STEP_SUMMARY"
    - uses: actions/upload-artifact@v7
      if: always()
      with:
        name: ${{ inputs.name }}-reports
        path: |
          junit.xml
          reports/**/*.html
