name: hetzner
runtime: nodejs
