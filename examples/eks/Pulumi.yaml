name: eks
runtime: nodejs
