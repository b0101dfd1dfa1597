recipe: 2
outputs:
  trained/text-to-video/unet/diffusion_pytorch_model.safetensors:
    names: 466 values, sha256 f208b2cd28ef
    float16 vectors:
      float16 10184: [0.488568, -0.847269, 0.559077, 0.143368, -0.0797989]
    float16 matrices:
      float16 642560: [0.0599933, -0.11263, 0.110979, 0.00921217, -0.0281354]
