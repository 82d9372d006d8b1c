# LOG IN HERE: every workflow of quorum runs this before it uses a cluster or a registry. Keep, replace or add steps, such as
# aws-actions/configure-aws-credentials with `aws eks update-kubeconfig`; the jobs can request an OIDC token.
name: Log in
description: Gives a job its access to the clusters, the registry and the secrets of stacks. A step without its setting does nothing.

inputs:
  stacks: { description: "The stacks of the job, separated by spaces.", required: true }
  purpose: { description: "deploy, preview, drift, scan or ephemeral.", required: true }
  directory: { description: The directory of Pulumi.yaml., required: true }
  variables: { description: "The variables of the repository and the environment, as JSON.", required: true }
  kubeconfig: { description: "The secret KUBECONFIG: a kubeconfig with the contexts of the stacks." }
  registry-token: { description: "The secret REGISTRY_TOKEN, for the variables REGISTRY and REGISTRY_USER." }
  ssh-key: { description: "The secret SSH_KEY, for stacks with their own hosts." }
  stack-secrets: { description: "The secret STACK_SECRETS: the lines of .quorum/secrets.STACK.yaml." }
  passphrase: { description: "The secret PULUMI_CONFIG_PASSPHRASE, for the state in a bucket." }
  backend-credentials:
    { description: "The secret BACKEND_CREDENTIALS: the variables for that bucket, as lines of NAME=value." }

runs:
  using: composite
  steps:
    - name: Cluster
      if: inputs.kubeconfig != ''
      shell: bash
      run: |
        install -m 600 <(printf '%s\n' "$TEXT") "$RUNNER_TEMP/kubeconfig"
        echo "KUBECONFIG=$RUNNER_TEMP/kubeconfig" >> "$GITHUB_ENV"
      env:
        TEXT: ${{ inputs.kubeconfig }}
    - name: Registry
      if: inputs.registry-token != ''
      shell: bash
      run: printf '%s' "$TOKEN" | docker login "$REGISTRY" --username "$REGISTRY_USER" --password-stdin
      env:
        REGISTRY: ${{ fromJSON(inputs.variables).REGISTRY }}
        REGISTRY_USER: ${{ fromJSON(inputs.variables).REGISTRY_USER }}
        TOKEN: ${{ inputs.registry-token }}
    - name: Secrets of the stacks
      if: inputs.stack-secrets != ''
      shell: bash
      working-directory: ${{ inputs.directory }}
      run: for stack in $STACKS; do install -D -m 600 <(printf '%s\n' "$TEXT") ".quorum/secrets.$stack.yaml"; done
      env:
        STACKS: ${{ inputs.stacks }}
        TEXT: ${{ inputs.stack-secrets }}
    # For `ssh.agent: true`; or for `ssh.privateKeyFile`, whose value the variable SSH_KEY_FILE has.
    - name: Hosts
      if: inputs.ssh-key != ''
      shell: bash
      working-directory: ${{ inputs.directory }}
      run: |
        if [ -n "$FILE" ]; then
          install -D -m 600 <(printf '%s\n' "$KEY") "${FILE/#\~\//$HOME/}"
        else
          eval "$(ssh-agent -s)" > /dev/null
          printf '%s\n' "$KEY" | ssh-add -q -
          printf '%s\n' "SSH_AUTH_SOCK=$SSH_AUTH_SOCK" "SSH_AGENT_PID=$SSH_AGENT_PID" >> "$GITHUB_ENV"
        fi
      env:
        KEY: ${{ inputs.ssh-key }}
        FILE: ${{ fromJSON(inputs.variables).SSH_KEY_FILE }}
    # With a backend, the commands run `pulumi up` and `pulumi preview`. A bucket is named by the variable PULUMI_BACKEND_URL or by `backend`
    # in Pulumi.yaml, and Pulumi Cloud by the variable PULUMI_ORGANIZATION.
    - name: Pulumi backend
      id: backend
      if: inputs.purpose != 'ephemeral'
      shell: bash
      working-directory: ${{ inputs.directory }}
      run: |
        keep() { printf '%s<<END_OF_VALUE\n%s\nEND_OF_VALUE\n' "$1" "$2" >> "$GITHUB_ENV"; }
        if [ -n "$URL" ]; then
          keep PULUMI_BACKEND_URL "$URL"
          echo "kind=bucket" >> "$GITHUB_OUTPUT"
        elif [ -n "$ORGANIZATION" ]; then
          echo "kind=cloud" >> "$GITHUB_OUTPUT"
        elif grep -qs '^backend:' Pulumi.yaml; then
          echo "kind=bucket" >> "$GITHUB_OUTPUT"
        fi
        [ -z "$PASSPHRASE" ] || keep PULUMI_CONFIG_PASSPHRASE "$PASSPHRASE"
        while read -r line; do
          [ -n "$line" ] || continue
          if [[ ! $line =~ ^[A-Za-z_][A-Za-z0-9_]*=. ]]; then
            echo "::error::the secret BACKEND_CREDENTIALS has a line that is not NAME=value; write one variable on each line"
            exit 1
          fi
          # GitHub masks each line of a secret, but not a part of a line. In its commands, % is an escape character.
          value=${line#*=}
          echo "::add-mask::${value//%/%25}"
          keep "${line%%=*}" "$value"
        done <<< "${CREDENTIALS//$'\r'/}"
      env:
        URL: ${{ fromJSON(inputs.variables).PULUMI_BACKEND_URL }}
        ORGANIZATION: ${{ fromJSON(inputs.variables).PULUMI_ORGANIZATION }}
        PASSPHRASE: ${{ inputs.passphrase }}
        CREDENTIALS: ${{ inputs.backend-credentials }}
    # The token is for this run alone. The team of PULUMI_DEV_TEAM can read only the stack dev.
    - name: Pulumi Cloud
      if: steps.backend.outputs.kind == 'cloud'
      uses: pulumi/auth-actions@141415910c3beb54e03b48e9057c204c97b956f2 # v2.1.0
      with:
        organization: ${{ fromJSON(inputs.variables).PULUMI_ORGANIZATION }}
        requested-token-type: urn:pulumi:token-type:access_token:${{ inputs.purpose == 'preview' && inputs.stacks == 'dev' && fromJSON(inputs.variables).PULUMI_DEV_TEAM && 'team' || 'organization' }}
        scope: ${{ inputs.purpose == 'preview' && inputs.stacks == 'dev' && fromJSON(inputs.variables).PULUMI_DEV_TEAM && format('team:{0}', fromJSON(inputs.variables).PULUMI_DEV_TEAM) || '' }}
    - name: Pulumi CLI
      if: steps.backend.outputs.kind != ''
      uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
      with:
        pulumi-version: 3.280.0
    - name: Pulumi's organization
      if: steps.backend.outputs.kind == 'cloud'
      shell: bash
      run: pulumi login && pulumi org set-default "$ORGANIZATION"
      env:
        ORGANIZATION: ${{ fromJSON(inputs.variables).PULUMI_ORGANIZATION }}
