// The library throws on load unless this polyfill was imported before it.
import 'reflect-metadata';

export * from '@peculiar/x509';
